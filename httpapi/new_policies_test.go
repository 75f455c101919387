package httpapi_test

import (
	"strings"
	"testing"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func TestNewQueuePoliciesAreStricter(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	seven := strings.Repeat(`"sqs:SendMessage",`, 6) + `"sqs:Get*"`
	of := func(members string) string { return policyOf(`{"Effect":"Allow","Principal":"*",` + members + `}`) }
	w.root.setQueuePolicy(sqsJSON, of(`"Resource":["*"],"Action":[`+seven+`]`)).expect(t, 200)
	for _, c := range []struct {
		members string
		status  int
		words   string
	}{
		{`"Action":[` + seven + `,"sqs:Publish"]`, 400, "Value sqs:Publish for parameter ActionName is invalid. Reason: Please refer to"},
		{`"Action":"sqs:ChangeMessageVisibilityBatch"`, 400, "InvalidParameterValue"},
		{`"Action":[` + seven + `,"*"]`, 403, "8 actions were found in a statement from the submitted policy, max allowed is 7"},
		{`"Action":"*"`, 400, "InvalidAttributeValue"},
		{`"Action":"*","Resource":["*","*"]`, 400, "InvalidAttributeValue"},
	} {
		text := of(c.members)
		create := func(name string) response {
			return w.root.call(sqsQuery, "CreateQueue", "QueueName", name, "Attribute.1.Name", "Policy", "Attribute.1.Value", text)
		}
		w.root.setQueuePolicy(sqsJSON, text).expect(t, c.status, c.words)
		create("new").expect(t, c.status, c.words)
		w.do(sqs.SetQueueAttributes{Queue: sqs.QueueKey{Account: accountA, Name: "q"}, Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: text}}})
		w.root.setQueuePolicy(sqsJSON, " "+text).expect(t, 200)
		create("q").expect(t, 200)
	}
}

func TestNewTopicPoliciesAreStricter(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const single, unique = "Policy statement must apply to a single resource!", "Every policy statement must have a unique ID"
	named, unnamed := says("Allow", "*", about("*"), `"Sid":"a"`), says("Allow", "*", about("*"))
	for statements, words := range map[string]string{
		`{"Effect":"Allow","Principal":"*","Action":"*"}`:                      single,
		`{"Effect":"Allow","Principal":"*","Action":"*","Resource":["*","*"]}`: single,
		named + "," + named:     unique,
		unnamed + "," + unnamed: unique,
	} {
		text := policyOf(statements)
		create := func(name string) response {
			return w.root.call(snsQuery, "CreateTopic", "Name", name, "Attributes.entry.1.key", "Policy", "Attributes.entry.1.value", text)
		}
		w.root.setTopicPolicy(text).expect(t, 400, "Invalid parameter: "+words)
		create("new").expect(t, 400, "Attributes Reason: "+words)
		w.do(sns.SetTopicAttributes{Topic: sns.TopicKey{Account: accountA, Name: "t"}, Attribute: sns.Attribute{Name: sns.Policy, Value: text}})
		w.root.setTopicPolicy(text).expect(t, 200)
		create("t").expect(t, 200)
		w.nobody.try(snsQuery, "Publish").expect(t, 200)
	}
}
