package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/resources"
)

const ordersFile = `queues:
  orders: {VisibilityTimeout: 60, deadLetter: {queue: orders-dlq, maxReceiveCount: 5}}
  orders-dlq: {}
topics:
  events:
    subscriptions: [{queue: orders, RawMessageDelivery: true}]
`

func resourcesFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "resources.yaml")
	clitest.WriteFile(t, path, text)
	return path
}

// apply runs "holdfast apply" on a file containing text, and returns the output.
func (s *served) apply(code int, text string, flags ...string) string {
	s.t.Helper()
	return command(s.t, code, append([]string{"apply", "--admin", s.Admin, resourcesFile(s.t, text)}, flags...)...)
}

func (s *served) expectApply(text, want string, flags ...string) {
	s.t.Helper()
	if got := s.apply(0, text, flags...); got != want {
		s.t.Errorf("got\n%swant\n%s", got, want)
	}
}

// operatorClients returns AWS clients that send their requests through the admin port.
func (s *served) operatorClients() *awsclient.Clients {
	s.t.Helper()
	clients, err := adminclient.AWSClients(&cmdutil.Console{Ctx: s.t.Context()}, s.Admin, "")
	if err != nil {
		s.t.Fatal(err)
	}
	return clients
}

// expectDelivery publishes to a topic and expects the raw message in a queue.
func (s *served) expectDelivery(topic, queue string) {
	s.t.Helper()
	c, ctx := s.operatorClients(), s.t.Context()
	if _, err := c.SNS.Publish(ctx, &sns.PublishInput{TopicArn: aws.String(c.TopicARN(topic)), Message: &topic}); err != nil {
		s.t.Fatal(err)
	}
	got, err := c.SQS.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: &queue, WaitTimeSeconds: 20})
	if err != nil || len(got.Messages) != 1 || *got.Messages[0].Body != topic {
		s.t.Fatalf("topic %s to queue %s: got %+v, %v, want the raw message", topic, queue, got, err)
	}
}

func (s *served) queuePolicy(queue string) string {
	s.t.Helper()
	text, err := s.operatorClients().QueueAttribute(s.t.Context(), queue, "Policy")
	if err != nil {
		s.t.Fatal(err)
	}
	return text
}

func TestApplyUnderEnforcedAccess(t *testing.T) {
	s := serveAsRoot(t)
	const created = "create queue orders\ncreate queue orders-dlq\ncreate topic events\ncreate subscription events -> orders\n"
	s.expectApply(ordersFile, created+"dry run: 4 to create, 0 to update, 0 unchanged\n", "--dry-run")
	s.expectApply(ordersFile, created+"4 created, 0 updated, 0 unchanged\n")
	s.expectApply(ordersFile, "0 created, 0 updated, 4 unchanged\n")
	s.expectDelivery("events", "orders")
	redrive, _ := s.operatorClients().QueueAttribute(t.Context(), "orders", "RedrivePolicy")
	checkSaid(t, redrive, `:orders-dlq","maxReceiveCount":5`)

	changed := strings.NewReplacer("60", "90", "Count: 5", "Count: 6", "true", "false").Replace(ordersFile)
	const updated = `update queue orders: VisibilityTimeout "60" -> "90", RedrivePolicy
update subscription events -> orders: RawMessageDelivery "true" -> "false"
`
	s.expectApply(changed, updated+"dry run: 0 to create, 2 to update, 2 unchanged\n", "--dry-run")
	s.expectApply(changed, updated+"0 created, 2 updated, 2 unchanged\n")

	s.expectApply("queues: {orders: {}}", "0 created, 0 updated, 1 unchanged\n")
	checkSaid(t, s.apply(0, ""), "0 created, 0 updated, 0 unchanged", "declares no resources")
	s.expectApply(changed, "0 created, 0 updated, 4 unchanged\n") // applying the shorter files deleted and reset nothing
}

// The test creates each kind of attribute, checks that it reads back unchanged, then modifies and removes it.
func TestApplyConvergesOnEveryKindOfAttribute(t *testing.T) {
	const (
		full = `
queues:
  a: {deadLetter: {queue: b, maxReceiveCount: 1}, KmsMasterKeyId: k, KmsDataKeyReusePeriodSeconds: 61, InFlightLimit: 5, tags: {team: x, empty: ""}}
  b:
    RedrivePolicy: {maxReceiveCount: "2", deadLetterTargetArn: "arn:aws:sqs:us-east-1:000000000000:a"}
    RedriveAllowPolicy: '{ "redrivePermission": "allowAll" }'
    Policy: {Version: 2012-10-17, Statement: [{Effect: Allow, Principal: {AWS: 111122223333}, Action: "sqs:SendMessage", Resource: "*"}]}
  c: {}
  f.fifo: {ContentBasedDeduplication: True, DeduplicationScope: messageGroup, FifoThroughputLimit: perMessageGroupId}
topics:
  t:
    DisplayName: T
    DeliveryPolicy: {http: {defaultHealthyRetryPolicy: {numRetries: 2, minDelayTarget: 1, maxDelayTarget: 2}}}
    Policy: {Statement: [{Effect: Allow, Principal: {AWS: "*"}, Action: "sns:Publish", Resource: "*"}]}
    tags: {team: x}
    subscriptions:
      - {queue: c, FilterPolicyScope: MessageBody, FilterPolicy: {a: {b: [1]}}, deadLetter: {queue: a}}
  f.fifo: {ArchivePolicy: {MessageRetentionPeriod: 1}, ContentBasedDeduplication: true, subscriptions: [{queue: f.fifo, FilterPolicy: {k: [v]}}]}
`
		reset = `
queues:
  a: {RedrivePolicy: "", KmsMasterKeyId: "", KmsDataKeyReusePeriodSeconds: 61, InFlightLimit: 0, tags: {team: y}}
  b: {RedrivePolicy: "", RedriveAllowPolicy: "", Policy: ""}
  c: {}
  f.fifo: {ContentBasedDeduplication: false, DeduplicationScope: queue, FifoThroughputLimit: perQueue}
topics:
  t:
    DisplayName: ""
    DeliveryPolicy: ""
    tags: {team: y}
    subscriptions:
      - {queue: c, FilterPolicyScope: MessageAttributes, FilterPolicy: {a: [1]}, RedrivePolicy: {}}
  f.fifo: {ArchivePolicy: {}, ContentBasedDeduplication: "", subscriptions: [{queue: f.fifo, FilterPolicy: {}, FilterPolicyScope: MessageBody}]}
`
	)
	for _, files := range [][]string{{full, reset, full}, {reset, full}} {
		s, summary := serve(t, t.TempDir()), "8 created, 0 updated"
		for _, file := range files {
			checkSaid(t, s.apply(0, file), summary)
			s.expectApply(file, "0 created, 0 updated, 8 unchanged\n")
			summary = "0 created, 7 updated"
		}
	}
}

func TestApplyValidatesTheWholeFileFirst(t *testing.T) {
	s := serve(t, t.TempDir())
	checkSaid(t, s.apply(cmdutil.ExitUsage, ordersFile+"  bad name: {}\nother: 1\n"), "nothing was applied", "line 7: invalid topic name", "line 8: ")
	checkSaid(t, s.apply(0, ordersFile), "4 created")
}

func TestApplyContinuesPastARejectedResource(t *testing.T) {
	s := serve(t, t.TempDir())
	const file = `queues:
  closed: {RedriveAllowPolicy: {redrivePermission: denyAll}}
  source: {deadLetter: {queue: closed, maxReceiveCount: 1}}
topics:
  t:
    subscriptions:
      - {queue: source}
      - {queue: closed}
`
	checkSaid(t, s.apply(cmdutil.ExitNo, file), "create subscription t -> closed", "2 rejected", "line 3: queue source: ",
		"line 7: subscription t -> source: skipped because queue source was rejected")
	var report resources.Report
	if err := json.Unmarshal([]byte(s.apply(0, strings.Replace(file, "denyAll", "allowAll", 1), "--json")), &report); err != nil || len(report.Changes) != 3 {
		t.Errorf("after the fix: got %+v, %v, want three changes", report, err)
	}
}

func subscribing(topic, queue string) string {
	return fmt.Sprintf("queues: {%[2]s: {}}\ntopics: {%[1]s: {subscriptions: [{queue: %[2]s, RawMessageDelivery: true}]}}", topic, queue)
}

func TestApplyLosesNoPolicyStatement(t *testing.T) {
	s := serve(t, t.TempDir(), "--queue-policies", "enforce")
	const own = `{"Sid":"own","Effect":"Allow","Principal":{"AWS":"111122223333"},"Action":"sqs:SendMessage","Resource":"*"}`
	createQueue(t, s, "shared", map[string]string{"Policy": `{"Statement":[` + own + `]}`})
	const topics = 12 // more than the ten conditions that a policy may have
	var applies sync.WaitGroup
	for i := range topics {
		applies.Go(func() { s.apply(0, subscribing(fmt.Sprint("t", i), "shared")) })
	}
	applies.Wait()
	checkSaid(t, s.queuePolicy("shared"), own)
	for i := range topics {
		s.expectDelivery(fmt.Sprint("t", i), "shared")
	}

	s.apply(0, strings.Replace(subscribing("t0", "given"), "{}", `{Policy: {Statement: [`+own+`]}}`, 1))
	if got := s.queuePolicy("given"); got != `{"Statement":[`+own+`]}` {
		t.Errorf("got %s, want the declared policy unchanged", got)
	}
}

func TestPolicyChangeStartsOverAfterAConcurrentWrite(t *testing.T) {
	s := serve(t, t.TempDir())
	createQueue(t, s, "q", nil)
	c, attempts := s.operatorClients(), 0
	_, err := c.ChangePolicy(t.Context(), "q", func(current string) (string, error) {
		if attempts++; attempts == 1 {
			if _, err := c.AllowTopics(t.Context(), "q", c.TopicARN("concurrent")); err != nil {
				return "", err
			}
		}
		return awsclient.PolicyAllowingTopics(current, c.QueueARN("q"), []string{c.TopicARN("own")})
	})
	if err != nil || attempts != 2 {
		t.Errorf("got %v after %d attempts, want success after 2", err, attempts)
	}
	checkSaid(t, s.queuePolicy("q"), ":concurrent", ":own")
}

func TestFirstPolicyKeepsExistingSubscriptionsWorking(t *testing.T) {
	for mode, admitted := range map[string]bool{"open": true, "enforce": false} {
		s := serve(t, t.TempDir(), "--queue-policies", mode)
		s.apply(0, strings.Replace(subscribing("earlier", "q"), "{}", `{Policy: ""}`, 1))
		s.apply(0, subscribing("later", "q"))
		if got := s.queuePolicy("q"); strings.Contains(got, "earlier") != admitted {
			t.Errorf("queue-policies %s: got %s, want the earlier topic allowed only if it was before", mode, got)
		}
	}
}

func TestQueuePolicyAllowsTopicsThatReferToTheQueueByARN(t *testing.T) {
	s := serve(t, t.TempDir())
	s.apply(0, `
queues: {q: {}, other: {}}
topics:
  by-name: {subscriptions: [{queue: q}]}
  by-arn: {subscriptions: [{protocol: sqs, endpoint: "arn:aws:sqs:us-east-1:000000000000:q", RawMessageDelivery: true}]}
  dead-letters: {subscriptions: [{queue: other, RedrivePolicy: {deadLetterTargetArn: "arn:aws:sqs:us-east-1:000000000000:q"}}]}
  foreign: {subscriptions: [{protocol: sqs, endpoint: "arn:aws:sqs:us-east-1:111122223333:q"}]}
`)
	got := s.queuePolicy("q")
	if !strings.Contains(got, ":dead-letters") || strings.Contains(got, ":foreign") {
		t.Fatalf("got %s, want the topics that send to this queue, and not to its namesake in another account", got)
	}
	s.expectDelivery("by-arn", "q")
}

func TestApplyLeavesAWebhookSubscriptionAlone(t *testing.T) {
	confirmations := make(chan string, 10)
	endpoint := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var message struct{ SubscribeURL string }
		body, _ := io.ReadAll(r.Body)
		json.Unmarshal(body, &message)
		confirmations <- message.SubscribeURL
	}))
	defer endpoint.Close()
	s := serve(t, t.TempDir())
	file := fmt.Sprintf("topics: {t: {subscriptions: [{protocol: http, endpoint: %q, DeliveryPolicy: {throttlePolicy: {maxReceivesPerSecond: 5}}}]}}",
		strings.Replace(endpoint.URL, "//", "//user:secret@", 1))
	if got := s.apply(0, file); !strings.Contains(got, "user:****@") || strings.Contains(got, "secret") {
		t.Errorf("got %s, want the password masked", got)
	}
	link := <-confirmations
	checkSaid(t, s.apply(0, file), "0 created, 0 updated, 2 unchanged", "has not confirmed")
	get(t, http.DefaultClient, link, http.StatusOK)
	s.expectApply(file, "0 created, 0 updated, 2 unchanged\n")
	checkSaid(t, s.apply(0, strings.Replace(file, ": 5", ": 6", 1)), "1 updated")
}
