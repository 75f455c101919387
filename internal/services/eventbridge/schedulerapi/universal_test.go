package schedulerapi_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	"github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/services/eventbridge/schedulerapi"
)

const (
	sendMessage = "arn:aws:scheduler:::aws-sdk:sqs:sendMessage"
	publish     = "arn:aws:scheduler:::aws-sdk:sns:publish"

	redAttribute = `"MessageAttributes":{"color":{"DataType":"String","StringValue":"red"}}`
)

func universalRequest(name, targetARN, input string) *request {
	in := newRequest(name, "rate(1 minute)")
	in.Target.Arn, in.Target.Input = &targetARN, &input
	return in
}

func toQueue(name string) string {
	return `"QueueUrl":"https://sqs.us-east-1.amazonaws.com/000000000000/` + name + `"`
}

func toTopic(name string) string { return `"TopicArn":"` + *arn("sns", name) + `"` }

// wantReceived sleeps for after, then drains a queue and compares each message's body, group and attributes with want.
func (b broker) wantReceived(queue string, after time.Duration, want ...string) {
	b.t.Helper()
	time.Sleep(after)
	synctest.Wait()
	out, err := b.SQS.ReceiveMessage(b.t.Context(), &sqs.ReceiveMessageInput{
		QueueUrl: &queue, MaxNumberOfMessages: 10, MessageAttributeNames: []string{"All"}, MessageSystemAttributeNames: []sqstypes.MessageSystemAttributeName{"All"},
	})
	b.ok(out, err)
	var got []string
	for _, m := range out.Messages {
		text := *m.Body + " " + m.Attributes["MessageGroupId"] + " " + m.Attributes["AWSTraceHeader"]
		for _, name := range slices.Sorted(maps.Keys(m.MessageAttributes)) {
			value := m.MessageAttributes[name].BinaryValue
			if s := m.MessageAttributes[name].StringValue; s != nil {
				value = []byte(*s)
			}
			text += fmt.Sprintf(" %s=%s", name, value)
		}
		got = append(got, strings.Join(strings.Fields(text), " "))
		b.ok(b.SQS.DeleteMessage(b.t.Context(), &sqs.DeleteMessageInput{QueueUrl: &queue, ReceiptHandle: m.ReceiptHandle}))
	}
	if !slices.Equal(got, want) {
		b.t.Errorf("got %q in %s, want %q", got, queue, want)
	}
}

// subscribe creates a topic whose messages with the color red go raw to a new queue of the same name.
func (b broker) subscribe(name string) {
	b.t.Helper()
	topic, queue := &sns.CreateTopicInput{Name: &name}, &sqs.CreateQueueInput{QueueName: &name}
	if strings.HasSuffix(name, ".fifo") {
		topic.Attributes, queue.Attributes = map[string]string{"FifoTopic": "true"}, map[string]string{"FifoQueue": "true"}
	}
	b.ok(b.SNS.CreateTopic(b.t.Context(), topic))
	b.ok(b.SQS.CreateQueue(b.t.Context(), queue))
	b.ok(b.SNS.Subscribe(b.t.Context(), &sns.SubscribeInput{
		TopicArn: arn("sns", name), Protocol: new("sqs"), Endpoint: arn("sqs", name),
		Attributes: map[string]string{"RawMessageDelivery": "true", "FilterPolicy": `{"color":["red"]}`},
	}))
}

func TestUniversalTargetSendsAMessage(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		in := universalRequest("s", sendMessage, `{`+toQueue("q")+`,"MessageBody":"due <aws.scheduler.scheduled-time>","DelaySeconds":20,"MessageGroupId":"g",
			"MessageAttributes":{"try":{"DataType":"Number","StringValue":"<aws.scheduler.attempt-number>"},"blob":{"DataType":"Binary","BinaryValue":"aGk="}},
			"MessageSystemAttributes":{"AWSTraceHeader":{"DataType":"String","StringValue":"Root=1"}}}`)
		in.StartDate = new(time.Now().UTC().Truncate(time.Hour).Add(time.Hour))
		b.ok(b.create(in))
		b.wantReceived("q", time.Until(*in.StartDate)+19*time.Second)
		b.wantReceived("q", 2*time.Second, "due 2000-01-01T01:00:00Z g Root=1 blob=hi try=1")

		got, err := b.get(in)
		b.ok(got, err)
		list, err := b.Scheduler.ListSchedules(t.Context(), &scheduler.ListSchedulesInput{})
		b.ok(list, err)
		if *got.Target.Arn != sendMessage || *got.Target.Input != *in.Target.Input || got.Target.SqsParameters != nil || *list.Schedules[0].Target.Arn != sendMessage {
			t.Errorf("got %s and %s", toJSON(got.Target), toJSON(list.Schedules))
		}

		b.ok(b.update(newRequest("s", "rate(1 minute)")))
		b.wantReceived("q", time.Second, "s")
	})
}

func TestUniversalTargetPublishes(t *testing.T) {
	withBroker(t, func(t *testing.T, b broker) {
		b.subscribe("t")
		b.ok(b.SNS.Subscribe(t.Context(), &sns.SubscribeInput{TopicArn: arn("sns", "t"), Protocol: new("sqs"), Endpoint: arn("sqs", "q")}))
		b.ok(b.create(universalRequest("red", publish,
			`{`+toTopic("t")+`,"Subject":"hello","MessageStructure":"json","Message":"{\"default\":\"a\",\"sqs\":\"b\"}",`+redAttribute+`}`)))
		b.wantReceived("t", 0, "b color=red")
		out, err := b.SQS.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: new("q")})
		if b.ok(out, err); len(out.Messages) != 1 || !strings.Contains(*out.Messages[0].Body, `"hello"`) {
			t.Errorf("got %s, want an envelope with the subject", toJSON(out.Messages))
		}
		b.ok(b.create(universalRequest("filtered", publish, `{`+toTopic("t")+`,"Message":"c"}`)))
		b.wantReceived("t", 0)
	})
}

func TestUniversalTargetDeduplicatesByItsID(t *testing.T) {
	for targetARN, members := range map[string]string{sendMessage: toQueue("f.fifo") + `,"MessageBody":"m"`, publish: toTopic("f.fifo") + `,"Message":"m"`} {
		withBroker(t, func(_ *testing.T, b broker) {
			b.subscribe("f.fifo")
			withID := func(name, id string) *request {
				return universalRequest(name, targetARN, `{`+members+`,"MessageGroupId":"`+name+`",`+id+redAttribute+`}`)
			}
			b.fails(invalid, "ContentBasedDeduplication on f.fifo")(b.create(withID("none", "")))
			b.ok(b.create(withID("fixed", `"MessageDeduplicationId":"x",`)))
			b.wantReceived("f.fifo", 0, "m fixed color=red")
			b.ok(b.create(withID("fresh", `"MessageDeduplicationId":"<aws.scheduler.execution-id>",`)))
			b.wantReceived("f.fifo", 0, "m fresh color=red")
			b.wantReceived("f.fifo", time.Minute, "m fresh color=red")
		})
	}
}

func TestFailedUniversalTargetIsDeadLetteredAtOnce(t *testing.T) {
	withBroker(t, func(_ *testing.T, b broker) {
		in := universalRequest("s", sendMessage, `{`+toQueue("gone")+`,"MessageBody":"m","DelaySeconds":900,`+redAttribute+`}`)
		in.Target.DeadLetterConfig = &types.DeadLetterConfig{Arn: arn("sqs", "q")}
		b.ok(b.create(in))
		b.wantReceived("q", 0, "m ERROR_CODE=NO_RESOURCE ERROR_MESSAGE=queue does not exist SCHEDULE_ARN="+*arn("scheduler", "schedule/default/s")+" TARGET_ARN="+*arn("sqs", "gone"))
	})
}

func TestInvalidUniversalTargetsAreRejected(t *testing.T) {
	send, post := toQueue("q")+`,"MessageBody":"m"`, toTopic("t")+`,"Message":"m"`
	withBroker(t, func(_ *testing.T, b broker) {
		for _, c := range [][3]string{
			{sendMessage, `hello`, "expected a JSON object"},
			{sendMessage, `{"MessageBody":"m"}`, "QueueUrl must be"},
			{sendMessage, `{` + toQueue("<aws.scheduler.execution-id>") + `,"MessageBody":"m"}`, "QueueUrl must be"},
			{sendMessage, `{"QueueUrl":"http://host/222222222222/q","MessageBody":"m"}`, "another account"},
			{sendMessage, `{` + toQueue("q") + `}`, "MessageBody"},
			{sendMessage, `{` + toQueue("q") + `,"MessageBody":{}}`, "MessageBody"},
			{sendMessage, `{` + toQueue("q.fifo") + `,"MessageBody":"m"}`, "MessageGroupId"},
			{sendMessage, `{` + send + `,"Attributes":{}}`, `member "Attributes" is not one of`},
			{sendMessage, `{` + send + `,"DelaySeconds":65537}`, "DelaySeconds"},
			{sendMessage, `{` + send + `,"MessageAttributes":{"n":{"DataType":"Number","StringValue":"x"}}}`, "Reason: "},
			{publish, `{"Message":"m","PhoneNumber":"+15555550100"}`, `member "PhoneNumber"`},
			{publish, `{"Message":"m","TopicArn":"` + *arn("sqs", "q") + `"}`, "ARN of a topic"},
			{publish, `{"Message":"m","TopicArn":"arn:aws:sns:eu-west-1:000000000000:t"}`, "another region"},
			{publish, `{` + toTopic("t@events") + `,"Message":"m"}`, "not in correct format"},
			{publish, `{` + toTopic("t") + `}`, "message is required"},
			{publish, `{` + toTopic("t.fifo") + `,"Message":"m"}`, "MessageGroupId"},
			{publish, `{` + post + `,"MessageDeduplicationId":"d"}`, "MessageDeduplicationId"},
			{publish, `{` + post + `,"Subject":"a\nb"}`, "Subject"},
		} {
			b.fails(invalid, c[2])(b.create(universalRequest("s", c[0], c[1])))
		}
		in := universalRequest("s", sendMessage, `{`+send+`}`)
		in.Target.SqsParameters = &types.SqsParameters{MessageGroupId: new("g")}
		b.fails(invalid, "Put MessageGroupId into Target.Input")(b.create(in))
	})
}

func TestOfflineCheckAcceptsAUniversalTargetInAnyRegionAndAccount(t *testing.T) {
	body := `{"ScheduleExpression":"rate(1 day)","FlexibleTimeWindow":{"Mode":"OFF"},"Target":{"Arn":"` + publish + `","RoleArn":"` + roleARN +
		`","Input":` + toJSON(`{"TopicArn":"arn:aws:sns:eu-west-1:222222222222:t","Message":"m"}`) + `}}`
	if err := schedulerapi.CheckSchedule("s", []byte(body)); err != nil {
		t.Error(err)
	}
}
