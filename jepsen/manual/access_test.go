package manual_test

import "testing"

func TestAccessPage(t *testing.T) {
	p := open(t, "access.md")
	listAs := func(key string) string {
		return p.Shell(`curl -sS --aws-sigv4 aws:amz:us-east-1:sqs --user "` + key + `" -d Action=ListQueues http://10.0.0.1:4566/`)
	}
	const root, app = "$root:$(cat root.secret)", "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"
	p.Run("--secret-file root.secret")
	contains(t, p.Run("user add"), "/000000000000/orders")
	contains(t, listAs(root), "/orders")

	p.Shell("old=" + root)
	p.Server("n1").Stop()
	p.Run("new-root.secret")
	contains(t, listAs("$old"), "InvalidClientTokenId")
	contains(t, listAs("$root:$(cat new-root.secret)"), "/orders")
	contains(t, listAs(app), "/orders")

	p.Shell("holdfast settings set access open")
	contains(t, listAs("any:any"), "/orders")
	contains(t, p.Run("--dry-run"), "access is enforce")
	contains(t, listAs("any:any"), "InvalidClientTokenId")
}
