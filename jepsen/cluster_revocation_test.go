package jepsen_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// keyHolder is an HTTP transport that signs requests for a service with an access key.
type keyHolder struct {
	next    http.RoundTripper
	key     aws.Credentials
	service string
}

func (k keyHolder) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	body, _ := r.GetBody()
	sum := sha256.New()
	io.Copy(sum, body)
	if err := v4.NewSigner().SignHTTP(r.Context(), k.key, r, fmt.Sprintf("%x", sum.Sum(nil)), k.service, "us-east-1", time.Now()); err != nil {
		return nil, err
	}
	return k.next.RoundTrip(r)
}

// revocations changes a user's permissions through one node, and tests them through another.
type revocations struct {
	t         *testing.T
	transport http.RoundTripper
	root      aws.Credentials
}

// settle sends a request and, like an SDK, retries it while the node has no leader.
func (v *revocations) settle(n *fault.Node, key aws.Credentials, r request) (a response, repeated bool) {
	v.t.Helper()
	holder := keyHolder{v.transport, key, "sqs"}
	if r.Target == "" {
		holder.service = "iam"
	}
	for end := time.Now().Add(time.Minute); ; repeated = true {
		a, err := caller{n.Endpoint(), &http.Client{Transport: holder, Timeout: time.Minute}}.do(r)
		testenv.Must(v.t, err)
		if a.Status != http.StatusServiceUnavailable || time.Now().After(end) {
			return a, repeated
		}
	}
}

func (v *revocations) expect(n *fault.Node, key aws.Credentials, r request, status int, words string) {
	v.t.Helper()
	if a, _ := v.settle(n, key, r); a.Status != status || !strings.Contains(a.Body, words) {
		v.t.Fatalf("%v: got %v, want %d with %q", r, a, status, words)
	}
}

// iam calls an IAM action on a user as root. After a retry, 404 and 409 mean that an earlier attempt succeeded.
func (v *revocations) iam(n *fault.Node, user, action, parameters string) []byte {
	v.t.Helper()
	a, repeated := v.settle(n, v.root, request{Body: "Version=2010-05-08&Action=" + action + "&UserName=" + user + "&" + parameters})
	if a.Status != http.StatusOK && (!repeated || a.Status != http.StatusNotFound && a.Status != http.StatusConflict) {
		v.t.Fatalf("%s: got %v", action, a)
	}
	return []byte(a.Body)
}

// round creates an access key, denies access to a queue, allows it again, and revokes the key. It calls changed after
// each of these four changes.
func (v *revocations) round(i int, at, through *fault.Node, changed func(step int)) {
	user := fmt.Sprint("u", i)
	v.iam(at, user, "CreateUser", "")
	v.iam(at, user, "AttachUserPolicy", "PolicyArn="+url.QueryEscape("arn:aws:iam::aws:policy/AmazonSQSFullAccess"))
	made := v.iam(at, user, "CreateAccessKey", "")
	key := aws.Credentials{AccessKeyID: between(made, "<AccessKeyId>", "<"), SecretAccessKey: between(made, "<SecretAccessKey>", "<")}
	changed(0)
	v.expect(through, key, sendRequest("work", "m"), 200, "MessageId")

	const shut = `{"Statement":{"Effect":"Deny","Principal":"*","Action":"*","Resource":"*"}}`
	for step, c := range []struct {
		policy, words string
		status        int
	}{{shut, "explicit deny", 403}, {"", "MessageId", 200}} {
		v.expect(at, v.root, queueRequest("SetQueueAttributes", "work", "Attributes", object{"Policy": c.policy}), 200, "")
		changed(1 + step)
		v.expect(through, key, sendRequest("work", "m"), c.status, c.words)
	}

	v.iam(at, user, []string{"DeleteAccessKey", "UpdateAccessKey"}[i/7%2], "Status=Inactive&AccessKeyId="+key.AccessKeyID)
	changed(3)
	forbidden := []request{
		queueRequest("ReceiveMessage", "kept"), sendRequest("kept", "m"), queueRequest("DeleteQueue", "kept"),
		attributesRequest("kept"), queueRequest("ReceiveMessage", "kept", "WaitTimeSeconds", 20),
	}
	v.expect(through, key, forbidden[i%len(forbidden)], 403, "UnrecognizedClient")
}

// A change to an access key or a policy (case 52) must be in effect on every node as soon as it is acknowledged, even
// if the leader is killed at that moment.
func TestClusterRevocation(t *testing.T) {
	requireAll(t)
	rounds, killEvery := 12, 11
	if testenv.Long() {
		rounds, killEvery = 1000, 23
	}
	root := aws.Credentials{AccessKeyID: "AKIAROOT", SecretAccessKey: "secret-of-the-root-key"}
	secret := filepath.Join(t.TempDir(), "secret")
	testenv.Must(t, os.WriteFile(secret, []byte(root.SecretAccessKey), 0o600))
	c := startTrio(t, "--root-access-key", root.AccessKeyID, "--root-secret-key-file", secret)
	v, nodes := revocations{t, &http.Transport{DisableKeepAlives: true}, root}, c.Nodes()
	for _, r := range []request{createRequest("work", object{}), createRequest("kept", object{"VisibilityTimeout": "43200"}), sendRequest("kept", "m")} {
		v.expect(nodes[0], root, r, 200, "")
	}
	before, _ := v.settle(nodes[0], root, attributesRequest("kept"))
	for i := range rounds {
		if i%killEvery != 0 {
			v.round(i, nodes[i%3], nodes[(i+1+i/3%2)%3], func(int) {})
			continue
		}
		leader := c.leader()
		others := c.Others(leader)
		var dying sync.WaitGroup
		t.Cleanup(dying.Wait)
		v.round(i, others[0], others[1], func(step int) {
			if step == i%4 {
				dying.Go(func() { c.kill(leader) })
			}
		})
		dying.Wait()
		c.restart(leader)
	}
	v.expect(nodes[0], root, attributesRequest("kept"), 200, before.Body)
}
