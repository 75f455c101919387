package cli

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/sns"
	snstypes "github.com/aws/aws-sdk-go-v2/service/sns/types"
)

const functionARN = "arn:aws:lambda:us-east-1:000000000000:function:"

func TestFunctionStories(t *testing.T) {
	t.Parallel()
	typed, structured, failing := newWebhook(t), newWebhook(t), newWebhook(t)
	broker := serveStories(t, "--lambda", "typed="+typed.URL, "--lambda", "structured="+structured.URL, "--lambda", "failing="+failing.URL)
	tellStories(t, broker, map[string]func(*story){
		"story 35 all members of the event": func(s *story) {
			arn := s.subscribe("lambda", functionARN+"typed")
			s.publish("m")
			r := s.eventRecord(typed)
			s.equal("source", r.EventSource+" "+r.EventVersion+" "+r.EventSubscriptionARN, "aws:sns 1.0 "+arn)
			s.equal("members", fmt.Sprint(slices.Sorted(maps.Keys(r.SNS))),
				"[Message MessageAttributes MessageId Signature SignatureVersion SigningCertUrl Subject Timestamp TopicArn Type UnsubscribeUrl]")
			s.equal("subject", r.SNS["Subject"], nil)
		},
		"story 36 a structure with attributes": func(s *story) {
			s.subscribe("lambda", functionARN+"structured:live")
			s.publishInput(&sns.PublishInput{
				Message: new(`{"default":"d","lambda":"l"}`), MessageStructure: new("json"),
				MessageAttributes: map[string]snstypes.MessageAttributeValue{"a": {DataType: new("String"), StringValue: new("v")}},
			})
			r := s.eventRecord(structured)
			s.equal("message", r.SNS["Message"], "l")
			s.equal("attributes", fmt.Sprint(r.SNS["MessageAttributes"]), "map[a:map[Type:String Value:v]]")
		},
		"story 37 the function fails": func(s *story) {
			failing.handle(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X-Amz-Function-Error", "Unhandled") })
			s.subscribe("lambda", functionARN+"failing")
			s.publish("m")
			s.await("a retry to be scheduled", func() bool { jobs := s.jobs(); return len(jobs) == 1 && jobs[0].Attempts == 1 })
			s.equal("invocations", len(failing.posts), 1)
		},
		"story 38 raw delivery": func(s *story) {
			_, err := s.trySubscribe("lambda", functionARN+"typed", "RawMessageDelivery", "true")
			s.contains(fmt.Sprint(err), "Delivery protocol [lambda] does not support raw message delivery.")
			s.subscribe("lambda", functionARN+"typed", "RawMessageDelivery", "false")
		},
		"a function without a URL": func(s *story) {
			_, err := s.trySubscribe("lambda", functionARN+"type")
			s.contains(fmt.Sprint(err), "InvalidParameter", "no URL for the function type")
		},
	})
}

type eventRecord struct {
	EventSource, EventVersion, EventSubscriptionARN string
	SNS                                             map[string]any
}

func (s *story) eventRecord(function *webhook) eventRecord {
	s.Helper()
	event := decode[struct{ Records []eventRecord }](s, next(s, function.posts).body)
	if len(event.Records) != 1 {
		s.Fatalf("got %+v, want one record", event)
	}
	return event.Records[0]
}
