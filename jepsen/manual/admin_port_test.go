package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestAdminPortPage(t *testing.T) {
	p := open(t, "admin-port.md")
	p.Run("--admin-auth")
	p.Await("the node to be ready", func() bool {
		_, code := p.Try("holdfast status")
		return code == 0
	})
	testenv.Contains(t, p.Run("token add"), "removed token")
	testenv.Contains(t, p.Shell("! HOLDFAST_TOKEN_FILE=monitor.token holdfast status"), "was removed")
	testenv.Contains(t, p.Run("/aws/"), "/000000000000/orders")
	testenv.Contains(t, p.Run("/trouble"), `"subject":{"type":"queue","account":"000000000000","name":"orders"}`)
}
