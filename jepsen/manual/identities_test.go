package manual_test

import (
	"fmt"
	"regexp"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

func TestIdentitiesPage(t *testing.T) {
	p := open(t, "identities.md")
	p.Section(t, "Users and access keys", testUsers)
	p.Section(t, "Accounts", testAccounts)
	p.Section(t, "The IAM API", testIAMAPI)
}

// serveWithRootKey starts a node that authenticates all requests, and exports its root key.
func serveWithRootKey(p *manual.Page) {
	p.Shell(`AWS_ACCESS_KEY_ID=$(holdfast key generate --secret-file root.secret) AWS_SECRET_ACCESS_KEY=$(cat root.secret)
holdfast serve --admin-auth always --root-access-key $AWS_ACCESS_KEY_ID --root-secret-key-file root.secret`)
	awaitOutput(p, "holdfast status", "leader")
}

func testUsers(t *testing.T, p *manual.Page) {
	serveWithRootKey(p)
	testenv.Contains(t, p.Run("user add"), "allowed by statement 1 of policy send-orders")
	testenv.Contains(t, p.Shell("! env $(cat checkout.env) holdfast queue list"), "user/checkout is not authorized to perform: holdfast:Read")
	testenv.Contains(t, p.Run("identities apply"), "changes made: 5", "remove user 000000000000/checkout", `"name": "checkout"`)
}

func testAccounts(t *testing.T, p *manual.Page) {
	serve(p)
	p.Run("account set")
	const create = "curl -sS http://127.0.0.1:4566 -d AWSAccessKeyId=111111111111 -d Action=CreateQueue -d QueueName="
	testenv.Contains(t, p.Shell(create+"a; "+create+"b; "+create+"c"), "/111111111111/b", "OverLimit")
	testenv.Contains(t, p.Shell("curl -fsS http://127.0.0.1:4567/metrics"), `holdfast_quota_refusals_total{account="111111111111",quota="queues"} 1`)
}

func testIAMAPI(t *testing.T, p *manual.Page) {
	serveWithRootKey(p)
	id, secret := madeKey(t, p.Run("CreateAccessKey"))
	testenv.Contains(t, signedCall(p, id+":"+secret, "sqs", "CreateQueue&QueueName=q"), "<QueueUrl>")
}

// signedCall sends a Query request signed with key, given as ID:SECRET, and returns the response.
func signedCall(p *manual.Page, key, service, action string) string {
	return p.Shell(fmt.Sprintf(`curl -s -i --user "%s" --aws-sigv4 aws:amz:us-east-1:%s http://127.0.0.1:4566 -d 'Action=%s'`, key, service, action))
}

func madeKey(t *testing.T, response string) (id, secret string) {
	t.Helper()
	match := regexp.MustCompile(`<AccessKeyId>(\w+)<.*<SecretAccessKey>(.{40})<`).FindStringSubmatch(response)
	if match == nil {
		t.Fatalf("no key in %s", response)
	}
	return match[1], match[2]
}
