package manual_test

import "testing"

func TestEndpointsPage(t *testing.T) {
	p := open(t, "endpoints.md")
	serve(p)
	contains(t, p.Run("sns-deny"), "sns-deny is 10.0.0.0/8")
	p.Server("n1").Stop()

	p.Shell("rm -r holdfast-data")
	p.Run("--lambda")
	awaitOutput(p, "holdfast settings get lambda", "resize=http://"+p.Address("127.0.0.1:9000"))
	contains(t, p.Run("lambda-timeout"), "lambda-timeout is 30s,resize=2m")
}
