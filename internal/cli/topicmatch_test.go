package cli

import (
	"fmt"
	"strings"
	"testing"
)

func TestTopicMatch(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	createQueue(t, s, "work", nil)
	snsCall(t, s, "CreateTopic", "Name", "orders")
	snsCall(t, s, "Subscribe", "TopicArn", testTopicARN, "Protocol", "sqs", "Endpoint", testQueueARN("work"),
		"Attributes.entry.1.key", "FilterPolicy", "Attributes.entry.1.value", `{"kind":["a,b"],"price":[{"numeric":[">",10]}]}`)
	match := func(code int, price string) string {
		return command(t, code, "topic", "match", "orders", "hello", "--admin", s.Admin, "--attribute", "kind=a,b", "--attribute", price)
	}
	want := "filtered   sqs " + testQueueARN("work") + `
  the attributes do not match the filter
    {
      "kind": ["a,b"],
      "price": [{"numeric":[">",10]}]  <- no match: the message has "12", which is a String, not a Number
    }
0 of 1 subscriptions would receive the message; nothing was published
`
	if got := match(0, "price=12"); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	for i := range 100 { // pushes the subscription of queue "work" to the second page
		snsCall(t, s, "Subscribe", "TopicArn", testTopicARN, "Protocol", "sqs", "Endpoint", testQueueARN(fmt.Sprint("gone", i)))
	}
	if got := match(0, "price:Number=12"); !strings.Contains(got, "\n1 of 101 subscriptions would receive the message") {
		t.Errorf("got %s", got)
	}
	match(2, "price")
	if got := drain(t, s, "work"); got != 0 {
		t.Errorf("got %d messages, want none", got)
	}
}
