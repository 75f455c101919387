package cli

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
)

// serveWithUser starts a node that authenticates every admin request. It has the user "app", who may
// only send to the queue "orders". Commands use the root key until signAsUser is called.
func serveWithUser(t *testing.T, flags ...string) (s *served, auditFile string, signAsUser func()) {
	directory := withoutCredentials(t)
	secret, identities := filepath.Join(directory, "root"), filepath.Join(directory, "identities.json")
	auditFile = filepath.Join(directory, "audit.log")
	t.Setenv("HOLDFAST_ROOT_ACCESS_KEY", strings.TrimSpace(command(t, 0, "key", "generate", "--secret-file", secret)))
	t.Setenv("HOLDFAST_ROOT_SECRET_KEY_FILE", secret)
	clitest.WriteFile(t, filepath.Join(directory, "secret"), "the secret of app\n")
	clitest.WriteFile(t, identities, `{"accounts":[{"id":"000000000000",
"policies":{"send":{"Statement":{"Effect":"Allow","Action":"sqs:SendMessage","Resource":"arn:aws:sqs:*:*:orders",
  "Condition":{"IpAddress":{"aws:SourceIp":"127.0.0.0/8"},"Bool":{"aws:SecureTransport":"false"}}}}},
"users":[{"name":"app","attach":["send"],"keys":[{"id":"app","secret_file":"secret"}]}]}]}`)
	s = serve(t, t.TempDir(), append(flags, "--admin-auth", "always", "--region", "eu-west-2", "--identities", identities, "--audit-log", auditFile)...)
	return s, auditFile, func() {
		t.Setenv("AWS_ACCESS_KEY_ID", "app")
		t.Setenv("AWS_SECRET_ACCESS_KEY", "the secret of app")
	}
}

func clientsOf(t *testing.T, s *served, account string) *awsclient.Clients {
	t.Helper()
	clients, err := adminclient.AWSClients(&cmdutil.Console{Ctx: t.Context()}, s.Admin, account)
	if err != nil {
		t.Fatal(err)
	}
	return clients
}

func sendThrough(ctx context.Context, c *awsclient.Clients, queue, body string) error {
	_, err := c.SQS.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: &queue, MessageBody: &body})
	return err
}

func checkFails(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(awsclient.Cause(err).Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestAWSRouteValidatesAuthorizesAndAuditsLikeTheAPI(t *testing.T) {
	s, auditFile, signAsUser := serveWithUser(t)
	ctx, c := t.Context(), clientsOf(t, s, "")
	for _, name := range []string{"orders", "payments"} {
		created, err := c.SQS.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: &name})
		if err != nil || *created.QueueUrl != s.API+"/000000000000/"+name {
			t.Fatalf("got %+v, %v, want a queue URL on the API port", created, err)
		}
	}
	topic, err := c.SNS.CreateTopic(ctx, &sns.CreateTopicInput{Name: aws.String("events")})
	if err != nil || *topic.TopicArn != c.TopicARN("events") {
		t.Fatalf("got %+v, %v, want %s", topic, err, c.TopicARN("events"))
	}
	large := strings.Repeat(`"`, 1<<20) // JSON escaping doubles the size
	if err := sendThrough(ctx, c, "orders", large); err != nil {
		t.Fatal(err)
	}
	received, err := c.SQS.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String("orders"), WaitTimeSeconds: 20})
	if err != nil || len(received.Messages) != 1 || *received.Messages[0].Body != large {
		t.Fatalf("the large message did not arrive: %v", err)
	}
	checkFails(t, sendThrough(ctx, c, "orders", "\x00"), "Invalid binary character")
	if _, ok := errors.AsType[*types.QueueDoesNotExist](awsclient.Cause(sendThrough(ctx, c, "missing", "x"))); !ok {
		t.Error("a missing queue is not reported as QueueDoesNotExist")
	}
	checkFails(t, sendThrough(ctx, clientsOf(t, s, "111111111111"), "orders", "x"), "account 111111111111 does not exist")
	checkFails(t, sendThrough(ctx, clientsOf(t, s, "1/1"), "orders", "x"), "invalid account ID")

	signAsUser()
	if err := sendThrough(ctx, c, "orders", "x"); err != nil {
		t.Errorf("the user's policy allows this send: %v", err)
	}
	checkFails(t, sendThrough(ctx, c, "payments", "x"), "user/app is not authorized to perform: sqs:sendmessage")

	s.stop()
	events, err := os.ReadFile(auditFile)
	if err != nil {
		t.Fatal(err)
	}
	for words, want := range map[string]int{
		`"eventName":"CreateQueue" "type":"Root" "sourceIPAddress":"127.0.0.1"`: 2,
		`"eventName":"SendMessage" "userName":"app"`:                            1, // only the denied send is logged, because data events are off
		`"eventName":"CallAPI"`:                                                 2, // the two calls with an invalid account
	} {
		if got := countLinesWith(string(events), strings.Fields(words)); got != want {
			t.Errorf("got %d audit events with %s, want %d:\n%s", got, words, want, events)
		}
	}
}

func countLinesWith(text string, words []string) (n int) {
	for line := range strings.Lines(text) {
		all := true
		for _, word := range words {
			all = all && strings.Contains(line, word)
		}
		if all {
			n++
		}
	}
	return n
}

func TestAWSRouteNeedsAnAdministratorWhileAccessIsOpen(t *testing.T) {
	s, _, signAsUser := serveWithUser(t, "--insecure")
	c := clientsOf(t, s, "")
	if _, err := c.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: aws.String("payments")}); err != nil {
		t.Fatal(err)
	}
	signAsUser()
	checkFails(t, sendThrough(t.Context(), c, "payments", "x"), "not authorized to perform: holdfast:Admin")
}

func TestAWSRouteRejectsPlainFormsAndIAM(t *testing.T) {
	s := serve(t, t.TempDir())
	for _, test := range []struct{ form, invocation, want string }{
		{"Action=CreateTopic&Name=events", "", "Amz-Sdk-Invocation-Id header is required"},
		{"Action=CreateUser&UserName=app", "1", "IAM and STS actions are available only on the API port"},
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.Admin+"/aws/000000000000", strings.NewReader(test.form))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.Header.Set("Amz-Sdk-Invocation-Id", test.invocation)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(response.Body)
		if err = errors.Join(err, response.Body.Close()); err != nil || response.StatusCode != http.StatusBadRequest {
			t.Errorf("%s: got status %d, %v, want 400", test.form, response.StatusCode, err)
		}
		checkSaid(t, string(body), test.want)
	}
}
