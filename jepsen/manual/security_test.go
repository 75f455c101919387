package manual_test

import (
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestSecurityPage(t *testing.T) {
	p := open(t, "security.md")
	listAs := func(key string) string {
		return p.Shell(`curl -sS --aws-sigv4 aws:amz:us-east-1:sqs --user "` + key + `" -d Action=ListQueues http://10.0.0.1:4566/`)
	}
	const root, app = "$root:$(cat root.secret)", "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
	p.Run("--secret-file root.secret")
	// Unlike the test's shell, a reader's shell does not export variables automatically.
	created := p.Shell("umask 022; set +a\n" + p.Take("user add") + "printenv AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY")
	testenv.Contains(t, created, "/000000000000/orders")
	testenv.Contains(t, p.Shell("ls -l app.env"), "-rw-------")
	testenv.Contains(t, listAs(root), "/orders")

	p.Shell("old=" + root)
	p.Server("n1").Stop()
	p.Run("new-root.secret")
	testenv.Contains(t, listAs("$old"), "InvalidClientTokenId")
	testenv.Contains(t, listAs("$root:$(cat new-root.secret)"), "/orders")
	testenv.Contains(t, listAs(app), "/orders")

	p.Shell("holdfast settings set access open")
	testenv.Contains(t, listAs("any:any"), "/orders")
	testenv.Contains(t, p.Run("--dry-run"), "access is enforce")
	testenv.Contains(t, listAs("any:any"), "InvalidClientTokenId")
}
