package targetapi

import (
	"strings"
	"testing"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
)

const account = "111111111111"

var scope = arns.Scope{Region: "local"}

func arn(service, resource string) string {
	return "arn:aws:" + service + ":local:" + account + ":" + resource
}

func TestParseFillsInTheRetryPolicy(t *testing.T) {
	for _, destination := range []string{arn("sqs", "q"), arn("sns", "t"), arn("lambda", "function:f:$LATEST"), arn("events", "event-bus/b")} {
		want := target.Spec{ARN: destination, MaxRetries: 185, MaxAgeSeconds: 86_400}
		if got, err := Parse(Spec{ARN: destination}, scope, account); got != want || err != nil {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
	want := target.Spec{ARN: arn("sqs", "q.fifo"), DeadLetterARN: arn("sqs", "d"), GroupID: "g", MaxAgeSeconds: 60}
	if got, err := Parse(Spec{want.ARN, want.DeadLetterARN, "g", new(0), new(60), target.Universal{}}, scope, account); got != want || err != nil {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestParseNamesWhatItRejects(t *testing.T) {
	queue := arn("sqs", "q")
	for _, c := range []struct {
		spec Spec
		want string
	}{
		{Spec{ARN: "q"}, "Parameter q is not valid. Reason: Provided Arn is not in correct format."},
		{Spec{ARN: "http://localhost:4566/000000000000/q"}, "correct format. Expected an ARN such as " + arn("sqs", "QUEUE") + "."},
		{Spec{ARN: arn("sqs", "a b")}, "not in correct format"},
		{Spec{ARN: arn("sns", "bus@events")}, "not in correct format"},
		{Spec{ARN: arn("lambda", "layer:l")}, "not in correct format"},
		{Spec{ARN: arn("events", "event-bus/a/b")}, "not in correct format"},
		{Spec{ARN: "arn:aws:scheduler:::aws-sdk:sqs:sendMessage"}, "The universal target aws-sdk:sqs:sendMessage is not supported by Holdfast. Only schedules"},
		{Spec{ARN: arn("events", "api-destination/d/1")}, "An API destination is not supported by Holdfast. Target a topic with an HTTP subscription."},
		{Spec{ARN: arn("kinesis", "stream/s")}, "A target of the service kinesis is not supported by Holdfast."},
		{Spec{ARN: "arn:aws:sqs:other:" + account + ":q"}, "A target in another region is not supported"},
		{Spec{ARN: "arn:aws:sqs:local:222222222222:q"}, "A target in another account is not supported"},
		{Spec{ARN: arn("sns", "t.fifo")}, "A FIFO topic as a target is not supported"},
		{Spec{ARN: arn("sqs", "q.fifo")}, "requires SqsParameters.MessageGroupId"},
		{Spec{ARN: arn("sns", "t"), GroupID: "g"}, "only for a target that is a queue"},
		{Spec{ARN: queue, GroupID: "a b"}, "MessageGroupId can have"},
		{Spec{ARN: queue, DeadLetterARN: arn("sqs", "d.fifo")}, "standard queue"},
		{Spec{ARN: queue, DeadLetterARN: arn("sns", "d")}, "standard queue"},
		{Spec{ARN: queue, DeadLetterARN: "arn:aws:sqs:other:" + account + ":d"}, "dead-letter queue in another region"},
		{Spec{ARN: queue, DeadLetterARN: "arn:aws:sqs:local:222222222222:d"}, "dead-letter queue in another account"},
		{Spec{ARN: queue, MaxRetries: new(186)}, "MaximumRetryAttempts must be between 0 and 185"},
		{Spec{ARN: queue, MaxAgeSeconds: new(59)}, "MaximumEventAgeInSeconds must be between 60 and 86400"},
	} {
		if _, err := Parse(c.spec, scope, account); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v, want %q", c.spec, err, c.want)
		}
	}
}
