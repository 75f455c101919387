package lambdaworker_test

import (
	"crypto/md5"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaapi"
	"holdfast.internal/internal/testutil/pollertest"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func expectContains(t *testing.T, c call, want string) {
	t.Helper()
	if !strings.Contains(string(c.Event), want) {
		t.Errorf("got event %s, want it to contain %s", c.Event, want)
	}
}

func TestEventFormat(t *testing.T) {
	for window, digest := range map[time.Duration]string{0: "", time.Second: `"md5OfMessageAttributes":null,`} {
		run(t, func(t *testing.T, l *leader) {
			q, f := l.CreateQueue("q", 60, 0), l.AddFunction("f", pollertest.Takes(0))
			sent := pollertest.Now()
			q.Send("<é\n\"")
			q.Map(f, lambda.Config{BatchingWindow: window})
			time.Sleep(2 * time.Second)

			c, settings := f.Calls()[0], l.Machine.Settings()
			receipt, ok := settings.ParseHandle(c.Records[0].ReceiptHandle)
			expect(t, "valid receipt handle", ok, true)
			expect(t, "event", string(c.Event), fmt.Sprintf(`{"Records":[{"messageId":"00000000-0000-0000-0000-000000000001",`+
				`"receiptHandle":%q,"body":"<é\n\"","attributes":{"SenderId":"000000000000","SentTimestamp":"%d",`+
				`"ApproximateReceiveCount":"1","ApproximateFirstReceiveTimestamp":"%d"},"messageAttributes":{},%s`+
				`"md5OfBody":"%x","eventSource":"aws:sqs","eventSourceARN":"arn:aws:sqs:us-east-1:000000000000:q","awsRegion":"us-east-1"}]}`,
				c.Records[0].ReceiptHandle, sent, receipt.ReceivedAt, digest, md5.Sum([]byte("<é\n\""))))
		})
	}
}

func TestFiltersMayUseExactlyTheKeysOfARecord(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 0), l.AddFunction("f", pollertest.Takes(0))
		q.SendContent(sqs.Content{Body: []byte("a"), Attributes: []sqs.MessageAttribute{{Name: "A", DataType: "String", Value: []byte("a")}}})
		q.Map(f, lambda.Config{})
		time.Sleep(time.Second)

		var event struct{ Records []map[string]any }
		if err := json.Unmarshal(f.Calls()[0].Event, &event); err != nil {
			t.Fatal(err)
		}
		want := "The keys of a record are " + strings.Join(slices.Sorted(maps.Keys(event.Records[0])), ", ") + "."
		err := lambdaapi.CheckConfig(lambda.Config{Function: "f", BatchSize: 1, Filters: []string{`{"other":[1]}`}}, "q")
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
		for _, pattern := range []string{`{"body.type":["a"]}`, `{"$or":[{"body":["a"]},{"attributes":{"SenderId":["a"]}}]}`} {
			if err := lambdaapi.CheckConfig(lambda.Config{Function: "f", BatchSize: 1, Filters: []string{pattern}}, "q"); err != nil {
				t.Errorf("%s: %v", pattern, err)
			}
		}
	})
}

func TestEventHasMessageAttributesAndTraceHeader(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q, f := l.CreateQueue("q", 30, 0), l.AddFunction("f", pollertest.Takes(0))
		q.SendContent(sqs.Content{Body: []byte("a"), TraceHeader: "Root=1", Attributes: []sqs.MessageAttribute{
			{Name: "Author", DataType: "String", Value: []byte("John Grisham")},
			{Name: "Title", DataType: "String", Value: []byte("The Whistler")},
			{Name: "WeeksOn", DataType: "Number", Value: []byte("6")},
		}})
		q.SendContent(sqs.Content{Body: []byte("b"), Attributes: []sqs.MessageAttribute{{Name: "B", DataType: "Binary", Value: []byte{0xff}, Binary: true}}})
		q.Map(f, lambda.Config{})
		time.Sleep(time.Second)

		c := f.Calls()[0]
		expectContains(t, c, `,"WeeksOn":{"stringValue":"6","stringListValues":[],"binaryListValues":[],"dataType":"Number"}},`+
			`"md5OfMessageAttributes":"d25a6aea97eb8f585bfa92d314504a92"`)
		expectContains(t, c, `{"B":{"binaryValue":"/w==","stringListValues":[],"binaryListValues":[],"dataType":"Binary"}}`)
		expectContains(t, c, `"AWSTraceHeader":"Root=1"`)
		expect(t, "trace ID", c.TraceID, "Root=1")
	})
}

func TestEventHasFIFOAndDeadLetterAttributes(t *testing.T) {
	run(t, func(t *testing.T, l *leader) {
		q := l.CreateQueue("q.fifo", 30, 1)
		failing, reader := l.AddFunction("failing", always(pollertest.Failure())), l.AddFunction("reader", pollertest.Takes(0))
		q.SendToGroup("g", "a")
		q.Map(failing, lambda.Config{})
		q.DeadLetters.Map(reader, lambda.Config{})
		time.Sleep(time.Minute)

		expectContains(t, failing.Calls()[0], `"MessageGroupId":"g","SequenceNumber":"10000000000000000001","MessageDeduplicationId":"d1"}`)
		expectContains(t, reader.Calls()[0], `"DeadLetterQueueSourceArn":"arn:aws:sqs:us-east-1:000000000000:q.fifo"`)
	})
}

func TestEventHasTopicEnvelopeOrRawMessage(t *testing.T) {
	for raw, want := range map[string]string{"true": `"body":"hello"`, "false": `\"Notification\"`} {
		run(t, func(t *testing.T, l *leader) {
			q, f := l.CreateQueue("q", 30, 0), l.AddFunction("f", pollertest.Takes(0))
			topic, scope := sns.TopicKey{Account: pollertest.Account, Name: "t"}, l.Machine.Settings().ARNs()
			l.Do(sns.CreateTopic{Topic: topic})
			l.Do(sns.Subscribe{
				Topic: topic, Subscription: sns.SubscriptionID{1}, Protocol: sns.SQS, Endpoint: scope.Queue(q.QueueKey), Owner: pollertest.Account,
				Attributes: []sns.Attribute{{Name: sns.RawMessageDelivery, Value: raw}},
			})
			m := sns.Message{TopicARN: scope.Topic(topic), Text: []byte("hello")}
			l.Do(sns.PublishBatch{Topic: topic, Entries: []sns.PublishEntry{{MessageID: m.ID}}}, sns.AppendMessage(nil, &m))
			q.Map(f, lambda.Config{})
			time.Sleep(time.Second)
			expectContains(t, f.Calls()[0], want)
		})
	}
}
