package manual_test

import "testing"

func TestAdminPortPage(t *testing.T) {
	p := open(t, "admin-port.md")
	p.Run("holdfast serve")
	p.Await("the node to be ready", func() bool {
		_, code := p.Try("holdfast status")
		return code == 0
	})
	contains(t, p.Run("token add"), "removed token")
	contains(t, p.Shell("! HOLDFAST_TOKEN_FILE=monitor.token holdfast status"), "was removed")
	contains(t, p.Run("/aws/"), "/000000000000/orders")
}
