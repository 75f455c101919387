package httpapi_test

import (
	"context"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/audit"
)

// auditedWorld is a test world with an audit log, plus the log lines that the test expects.
type auditedWorld struct {
	*world
	log    *audit.Log
	text   lockedBuffer
	wanted map[string][]string // expected substrings of each log line, by request ID
}

func newAuditedWorld(t *testing.T, data bool) *auditedWorld {
	w := &auditedWorld{wanted: map[string][]string{}}
	w.log = audit.New(&w.text, audit.Config{Data: data})
	w.world = newWorld(t, func(_ *cluster.Config, c *httpapi.Config) { c.Audit = w.log })
	return w
}

// want expects one audit line containing parts for the request behind r, or no line if parts is empty.
func (w *auditedWorld) want(r response, parts ...string) {
	w.wanted[r.header["x-amzn-requestid"]] = parts
}

// check closes the log and verifies the expected lines. No line may contain any of secrets, the word "secret", or a
// signature.
func (w *auditedWorld) check(secrets ...string) {
	w.t.Helper()
	w.log.Close(context.Background())
	text := w.text.String()
	for id, parts := range w.wanted {
		lines := regexp.MustCompile(`(?m)^.*"requestID":"`+id+`".*`).FindAllString(text, -1)
		if len(lines) != min(1, len(parts)) {
			w.t.Errorf("got %q, want %q", lines, parts)
			continue
		}
		for _, part := range parts {
			if !strings.Contains(lines[0], part) {
				w.t.Errorf("got %s, want %s in it", lines[0], part)
			}
		}
	}
	forbidden := "secret|[0-9a-f]{64}"
	for _, secret := range secrets {
		forbidden += "|" + regexp.QuoteMeta(secret)
	}
	if leak := regexp.MustCompile("(?m)^.*(" + forbidden + ").*").FindString(text); leak != "" {
		w.t.Errorf("the log has a secret: %s", leak)
	}
}

func TestCase64AuditLines(t *testing.T) {
	const user, queue = `"arn":"arn:aws:iam::` + accountA + `:user/`, `"ARN":"arn:aws:sqs:us-east-1:` + accountA + `:q"`
	w := newAuditedWorld(t, true)
	forger := w.full
	forger.key.Secret = "guessed"
	for _, to := range []api{sqsJSON, sqsQuery} {
		send := func(a actor) response {
			return a.call(to, "SendMessage", "QueueUrl", worldQueue, "MessageBody", "secret")
		}
		w.want(send(forger), `"errorCode":"SignatureDoesNotMatch"`, user+`full"`)
		w.want(send(w.none), `"errorCode":"AccessDenied"`, user+`none"`, "because no identity-based policy", queue)
		w.want(send(w.b), `"accountId":"`+accountB, `"recipientAccountId":"`+accountA)
		w.want(send(w.full), `"eventSource":"sqs.amazonaws.com","eventName":"SendMessage"`, user+`full"`, queue,
			`"messageBody":"`+audit.Hidden, `"messageIds":["`, `"eventCategory":"Data"`, `"sourceIPAddress":"127.0.0.1"`)
		w.want(w.full.call(to, "ReceiveMessage", "QueueUrl", "q"), queue, `"messageIds":["`)
	}
	w.want(forger.call(snsQuery, "ListTopics"), `"errorCode":"SignatureDoesNotMatch"`, user+`full"`, `"readOnly":true`)
	w.check()
}

func TestAuditOfManagement(t *testing.T) {
	w := newAuditedWorld(t, false)
	w.want(w.full.call(snsQuery, "Publish", "TopicArn", worldTopic, "Message", "secret"))
	w.want(w.none.call(snsQuery, "Publish", "TopicArn", worldTopic, "Message", "secret"), `"errorCode":"AuthorizationError"`, `"ARN":"`+worldTopic)
	w.want(w.root.post(sqsJSON, "CreateQueue", `{"QueueName":"n","Attributes":{"DelaySeconds":"1"},"tags":{"k":"v"}}`),
		`"type":"Root"`, `{"attributes":{"DelaySeconds":"1"},"queueName":"n","tags":{"k":"v"}}`, `"responseElements":{"queueUrl":"http`)
	w.want(w.full.call(snsQuery, "TagResource", "ResourceArn", worldTopic, "Tags.member.1.Key", "k", "Tags.member.1.Value", "v"), `"tags":{"k":"v"}`)
	w.want(w.full.post(sqsJSON, "CreateQueue", `{secret`), `"errorCode":"MalformedInput"`)
	w.want(w.full.post(sqsQuery, "secret", `%zz`), `"eventName":"Unknown"`)
	page, _ := http.NewRequest("GET", w.url+"/confirm?TopicArn="+worldTopic, nil)
	w.want(w.send(page).expect(t, 200))
	w.check()
}

func TestAuditKeepsNoSecrets(t *testing.T) {
	w := newAuditedWorld(t, true)
	swapped := w.full
	swapped.key.ID, swapped.key.Secret = w.full.key.Secret, w.full.key.ID
	w.want(swapped.call(sqsJSON, "ListQueues"), `{"type":"Unknown"}`)
	for endpoint, want := range map[string]string{
		"https://u:secret@127.0.0.1/secret?secret": "https://127.0.0.1", "https://u:p@secret/x@127.0.0.1": audit.Hidden, "u:secret@127.0.0.1": audit.Hidden,
	} {
		w.want(w.full.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "sms", "Endpoint", endpoint), `"endpoint":"`+want+`"`)
	}
	w.want(w.nobody.call(snsQuery, "ConfirmSubscription", "TopicArn", worldTopic, "Token", strings.Repeat("a", 64)), `"token":"`+audit.Hidden)
	w.want(w.full.call(sqsJSON, "DeleteMessage", "QueueUrl", "http://u:secret@h/"+accountA+"/q", "ReceiptHandle", "secret"), "ReceiptHandleIsInvalid")
	w.want(w.full.post(sqsJSON, "SendMessageBatch", `{"QueueUrl":"q","Entries":[{"Id":"a","MessageBody":"secret","DelaySeconds":9999},`+
		`{"Id":"b","MessageBody":"secret","MessageAttributes":{"n":{"DataType":"String","StringValue":"secret"}}}]}`), `"failed":["InvalidParameterValue"]`)
	made := w.root.call(api{"IAM", "iam", "2010-05-08"}, "CreateAccessKey", "UserName", "none").expect(t, 200)
	w.want(made, `"eventSource":"iam.amazonaws.com"`, `{"userName":"none"}`, `"responseElements":{"accessKeyId":"AKIA`)
	_, secret, _ := strings.Cut(made.body, "<SecretAccessKey>")
	secret, _, _ = strings.Cut(secret, "<")
	w.check(secret)
}
