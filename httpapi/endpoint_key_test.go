package httpapi_test

import "testing"

func TestConditionMatchesEverySpellingOfAnEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const spelled = "arn:aws-cn:sqs:us-east-1:" + accountA + ":q"
	for _, c := range []struct {
		operator, value string
		status          int
	}{
		{"StringEquals", queuesOfA + "q", 403},
		{"StringEquals", spelled, 403},
		{"StringNotEquals", spelled, 200},
		{"StringEquals", queuesOfA + "other", 200},
	} {
		w.full.give(says("Deny", "sns:Subscribe", provided(c.operator, "sns:Endpoint", c.value)))
		w.full.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "sqs", "Endpoint", spelled).expect(t, c.status)
	}
}
