package manual_test

import (
	"os"
	"regexp"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/internal/testutil/testissuer"
	"holdfast.internal/jepsen/manual"
)

func TestRolesPage(t *testing.T) {
	p := open(t, "roles.md")
	useAWS(t, p)
	serveWithRootKey(p)

	testenv.Contains(t, p.Run("reporter"), "\ndue\n")
	testenv.Contains(t, p.Shell("holdfast policy check role/reporter sqs:SendMessage other || echo denied"), "no identity-based policy")

	issued := p.Run("assume-role")
	member := func(name string) string { return submatch(t, `"`+name+`": "(.+)"`, issued) }
	p.Replace("SESSION", "--user '"+member("AccessKeyId")+":"+member("SecretAccessKey")+"' -H 'X-Amz-Security-Token: "+member("SessionToken")+"'")
	const listQueues = "curl -sS SESSION --aws-sigv4 aws:amz:us-east-1:sqs http://127.0.0.1:4566 -d Action=ListQueues"
	testenv.Contains(t, p.Shell(listQueues), "/reports")
	p.Shell("holdfast role revoke ci")
	testenv.Contains(t, p.Shell(listQueues), "InvalidClientTokenId")

	followWebIdentityExample(t, p)
}

// followWebIdentityExample runs the AWS CLI with the variables and the token that the pod in containers.md would have.
func followWebIdentityExample(t *testing.T, p *manual.Page) {
	t.Helper()
	key := testissuer.ECDSA("k1")
	p.StandIn("kubectl", "echo '"+testissuer.KeySet(key.JWK())+"'")
	p.Replace("https://$issuer", "https://$issuer") // never contacted, because its keys are stored
	p.Run("set-keys")

	pod := sampleProgram(t, "containers.md", "yaml")
	token := key.Token("https://kubernetes.default.svc.cluster.local", time.Now(), nil, testissuer.Members{
		"sub": "system:serviceaccount:" + submatch(t, `namespace: (\w+)`, pod) + ":" + submatch(t, `serviceAccountName: (\w+)`, pod),
		"aud": submatch(t, `audience: (\w+)`, pod),
	})
	mount := p.Path(submatch(t, `mountPath: ([\w/]+)`, pod))
	testenv.Must(t, os.MkdirAll(mount, 0o700))
	testenv.Must(t, os.WriteFile(mount+"/"+submatch(t, `\{path: (\w+)`, pod), []byte(token), 0o600))

	p.Replace("http://holdfast.default.svc:4566", p.Server("n1").API)
	inPod := "env -u AWS_ACCESS_KEY_ID -u AWS_SECRET_ACCESS_KEY -u AWS_ENDPOINT_URL"
	for _, variable := range regexp.MustCompile(`\{name: (AWS_\w+), value: (.+)\}`).FindAllStringSubmatch(pod, -1) {
		inPod += " " + variable[1] + "=" + variable[2]
	}
	// --endpoint-url does not cover the exchange of the token. The dead proxy keeps that from reaching AWS.
	identity := p.Shell(inPod + " https_proxy=http://127.0.0.1:3128 aws --endpoint-url http://127.0.0.1:4566 sts get-caller-identity")
	testenv.Contains(t, identity, ":assumed-role/orders/")
}
