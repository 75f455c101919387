package services_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	schedulertypes "github.com/aws/aws-sdk-go-v2/service/scheduler/types"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
)

func (n *denyNode) putScheduledRule(expression string, t eventtypes.Target) error {
	client := eventbridge.NewFromConfig(n.SDKConfig(n.as))
	t.Id, t.Arn, t.RoleArn = new("t"), new(spareQueue), new(placeholderRole)
	if _, err := client.PutRule(n.T.Context(), &eventbridge.PutRuleInput{Name: new("r"), ScheduleExpression: &expression}); err != nil {
		return err
	}
	_, err := client.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{Rule: new("r"), Targets: []eventtypes.Target{t}})
	return err
}

func (n *denyNode) createSchedule(name, expression, arn, input string) error {
	_, err := scheduler.NewFromConfig(n.SDKConfig(n.as)).CreateSchedule(n.T.Context(), &scheduler.CreateScheduleInput{
		Name: &name, ScheduleExpression: &expression, FlexibleTimeWindow: &schedulertypes.FlexibleTimeWindow{Mode: "OFF"},
		Target: &schedulertypes.Target{
			Arn: &arn, RoleArn: new(placeholderRole), Input: &input, DeadLetterConfig: &schedulertypes.DeadLetterConfig{Arn: new(spareQueue)},
		},
	})
	return err
}

// receiveAll waits for deliveries, and returns the bodies in a queue, each followed by its attribute "color".
func (n *denyNode) receiveAll(queue string) (text string) {
	time.Sleep(settleTime)
	out, err := n.SQS.ReceiveMessage(n.T.Context(), &awssqs.ReceiveMessageInput{
		QueueUrl: &queue, MaxNumberOfMessages: 10, VisibilityTimeout: 3600, MessageAttributeNames: []string{"color"},
	})
	n.Must(out, err)
	for _, m := range out.Messages {
		if text += *m.Body; len(m.MessageAttributes) > 0 {
			text += " " + *m.MessageAttributes["color"].StringValue
		}
	}
	return text
}

func (n *denyNode) putAlarmOn(expression string) error {
	_, err := n.request(http.MethodPost, "/", `{"AlarmName":"a","EvaluationPeriods":1,"Threshold":0,"ComparisonOperator":"GreaterThanThreshold","Metrics":[
		{"Id":"m","ReturnData":false,"MetricStat":{"Metric":{"Namespace":"N","MetricName":"M"},"Period":60,"Stat":"Sum"}},
		{"Id":"e","Expression":"`+expression+`"}]}`,
		http.Header{"Content-Type": {"application/x-amz-json-1.0"}, "X-Amz-Target": {"GraniteServiceVersion20100801.PutMetricAlarm"}})
	return err
}

const universalInput = `{"QueueUrl":"guarded","MessageBody":"m","MessageAttributes":{"color":{"DataType":"String","StringValue":"red"}}}`

func TestDefinitionsThatOlderNodesCannotEvaluateWaitForTheUpgrade(t *testing.T) {
	runDenyNode(t, "from version 5", 5, func(n *denyNode) {
		const yearly = "cron(0 0 1 6 ? *)"
		definitions := map[string]func() error{
			"cron with commas": func() error { return n.putScheduledRule("cron(5, 0, 1, 6, ?, *)", eventtypes.Target{}) },
			"template with a tag": func() error {
				return n.putScheduledRule(yearly, eventtypes.Target{InputTransformer: &eventtypes.InputTransformer{InputTemplate: new(`"a<br>b"`)}})
			},
			"cron without a year": func() error { return n.createSchedule("short", "cron(0 0 1 6 ?)", spareQueue, "m") },
			"universal target": func() error {
				return n.createSchedule("universal", yearly, "arn:aws:scheduler:::aws-sdk:sqs:sendMessage", universalInput)
			},
			"RATE": func() error { return n.putAlarmOn("RATE(m)") },
		}
		for name, define := range definitions {
			if err := define(); err == nil || !strings.Contains(err.Error(), awsclient.OlderState) {
				n.T.Errorf("%s before the upgrade: got %v", name, err)
			}
		}
		n.upgrade()
		for name, define := range definitions {
			if err := define(); err != nil {
				n.T.Errorf("%s after the upgrade: %v", name, err)
			}
		}
		replica{n.machine, n.T}.restored()
	})
}

func TestRateRuleFiresAtOnceWithTheInputOfItsStateVersion(t *testing.T) {
	for version, want := range map[uint32]string{5: "null", 6: "{}"} {
		runDenyNode(t, want, version, func(n *denyNode) {
			n.Must(nil, n.putScheduledRule("rate(1 minute)", eventtypes.Target{Input: new(""), InputPath: new("$.detail.missing")}))
			if got := n.receiveAll("spare"); got != want {
				n.T.Errorf("got %q, want %q", got, want)
			}
			n.Must(nil, n.putScheduledRule("rate(1 minute)", eventtypes.Target{InputPath: new("")}))
			if got := n.receiveAll("spare"); got != "" {
				n.T.Errorf("got %q after the same rule was deployed again", got)
			}
			time.Sleep(time.Minute - 2*settleTime)
			if got := n.receiveAll("spare"); strings.Count(got, "Scheduled Event") != 1 {
				n.T.Errorf("got %q, want one whole event", got)
			}
		})
	}
}

func TestUniversalTargetHonorsDenyAndRedriveRestoresItsAttributes(t *testing.T) {
	runDenyNode(t, "queue", raftfsm.StateVersion, func(n *denyNode) {
		create := func(as *denyNode) error {
			return as.createSchedule("source", "rate(1 day)", "arn:aws:scheduler:::aws-sdk:sqs:sendMessage", universalInput)
		}
		if err := create(n.user("denied", admintest.Statement("Deny", "sqs:SendMessage", guardedQueue))); err == nil || !strings.Contains(err.Error(), "explicit deny") {
			n.T.Errorf("got %v, want an explicit deny", err)
		}
		n.setPolicy(guardedQueue, denyService("scheduler", "sqs:SendMessage"))
		n.Must(nil, create(n))
		if got := n.receiveAll("guarded"); got != "" {
			n.T.Errorf("got %q despite the Deny", got)
		}
		n.setPolicy(guardedQueue, "")
		n.redrive(n.targetARN())
		if got := n.receiveAll("guarded"); got != "m red" {
			n.T.Errorf("got %q after the redrive", got)
		}
	})
}

func TestRedriveToAFIFOTopicIsNotDeduplicated(t *testing.T) {
	const topic, queue = "arn:aws:sns:us-east-1:" + account + ":t.fifo", "arn:aws:sqs:us-east-1:" + account + ":q.fifo"
	runDenyNode(t, "topic", raftfsm.StateVersion, func(n *denyNode) {
		ctx := n.T.Context()
		n.Must(nil, n.createSchedule("source", "rate(1 day)", "arn:aws:scheduler:::aws-sdk:sns:publish", `{"TopicArn":"`+topic+`","Message":"m",`+
			`"MessageGroupId":"g","MessageDeduplicationId":"d","MessageAttributes":{"color":{"DataType":"String","StringValue":"red"}}}`))
		time.Sleep(settleTime) // the topic is missing, so the message is dead-lettered
		n.Must(n.SNS.CreateTopic(ctx, &awssns.CreateTopicInput{Name: resourceName(topic), Attributes: map[string]string{"FifoTopic": "true"}}))
		n.Must(n.SQS.CreateQueue(ctx, &awssqs.CreateQueueInput{QueueName: resourceName(queue), Attributes: map[string]string{"FifoQueue": "true"}}))
		n.setPolicy(queue, "")
		n.Must(n.SNS.Subscribe(ctx, &awssns.SubscribeInput{
			TopicArn: new(topic), Protocol: new("sqs"), Endpoint: new(queue), Attributes: map[string]string{"RawMessageDelivery": "true"},
		}))
		n.Must(n.SNS.Publish(ctx, &awssns.PublishInput{TopicArn: new(topic), Message: new("first, "), MessageGroupId: new("g"), MessageDeduplicationId: new("d")}))
		n.redrive(n.targetARN())
		if got := n.receiveAll("q.fifo"); got != "first, m red" {
			n.T.Errorf("got %q after the redrive", got)
		}
	})
}
