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
	contains(t, p.Run("account add"), "allowed by statement 1 of policy send-orders")
	contains(t, p.Shell("! env $(cat checkout.env) holdfast queue list"), "user/checkout is not authorized to perform: holdfast:Read")
	contains(t, p.Run("identities apply"), "changes made: 4", "remove user 111111111111/checkout", `"name": "checkout"`)
}
