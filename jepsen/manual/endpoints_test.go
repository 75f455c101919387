package manual_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

func TestEndpointsPage(t *testing.T) {
	p := open(t, "endpoints.md")
	useAWS(t, p)
	serve(p)
	followWebhookExample(t, p)
	confirmByToken(t, p)

	testenv.Contains(t, p.Run("sns-deny"), "sns-deny is 10.0.0.0/8")
}

const webhookTopic = "arn:aws:sns:us-east-1:000000000000:orders"

func followWebhookExample(t *testing.T, p *manual.Page) {
	t.Helper()
	p.StandIn("node", fmt.Sprintf(`exec %q "$@"`, tool.Path(t, "node")))
	testenv.Must(t, os.WriteFile(p.Path("receiver.mjs"), []byte(sampleProgram(t, "endpoints.md", "js")), 0o600))
	receiver := p.Start("node receiver.mjs")
	defer receiver.Stop()
	await := func(text string) {
		p.Await(text+" from the receiver", func() bool { return strings.Contains(receiver.Output(), text) })
	}
	await("listening")
	p.Run("topic subscribe")
	await("subscription confirmed")
	id := strings.TrimSpace(p.Run("topic publish"))
	await("received " + id + ": order 42 shipped")

	// A subscribed queue supplies a signed envelope to tamper with.
	p.Shell(`holdfast queue create copies
holdfast topic subscribe orders --queue copies
holdfast topic set orders SignatureVersion=2
holdfast topic publish orders 'größer' --subject size`)
	await(": größer")
	envelope := p.Shell(`aws --endpoint-url http://127.0.0.1:4566 sqs receive-message --queue-url copies --wait-time-seconds 20 \
  --query 'Messages[0].Body' --output text`)
	for name, c := range map[string]struct {
		body string
		want int
	}{
		"authentic":           {envelope, http.StatusOK},
		"forged":              {strings.Replace(envelope, "größer", "forged", 1), http.StatusForbidden},
		"foreign certificate": {strings.ReplaceAll(envelope, p.Address("127.0.0.1:4566"), p.Address("127.0.0.1:4567")), http.StatusForbidden},
	} {
		testenv.Must(t, os.WriteFile(p.Path("envelope.json"), []byte(c.body), 0o600))
		if got := p.Shell(`curl -sS -w '%{http_code}' --data-binary @envelope.json http://127.0.0.1:8080`); got != fmt.Sprint(c.want) {
			t.Errorf("%s envelope: got status %s, want %d", name, got, c.want)
		}
	}
	await("rejected: the signature is invalid")
	await("is not under BROKER_URL")
}

func confirmByToken(t *testing.T, p *manual.Page) {
	t.Helper()
	endpoint := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer endpoint.Close()
	p.Replace("WEBHOOK", endpoint.URL)
	call(p, "Subscribe&TopicArn="+webhookTopic+"&Protocol=http&Endpoint=WEBHOOK")
	p.Replace("2336412f37…", submatch(t, "([0-9a-f]{40,})", p.Shell("holdfast topic subscriptions orders")))
	testenv.Contains(t, p.Run("confirm-subscription"), webhookTopic+":")
}
