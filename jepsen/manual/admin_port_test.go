package manual_test

import (
	"strings"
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
	host, _, _ := strings.Cut(p.Address("10.0.0.2:4567"), ":")
	p.Replace("--host 10.0.0.2", "--host "+host)
	p.Run("--admin-tls-cert")
	awaitOutput(p, "curl -sS http://127.0.0.1:4576/health/ready", `"ready":true`)
	testenv.Contains(t, p.Run("AWS_CA_BUNDLE"), "n2", "leader")
	testenv.Contains(t, p.Run("token add"), "removed token")
	testenv.Contains(t, p.Shell("! HOLDFAST_TOKEN_FILE=monitor.token holdfast status"), "was removed")
	testenv.Contains(t, p.Run("/aws/"), "/000000000000/orders")
}
