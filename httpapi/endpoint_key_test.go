package httpapi_test

import "testing"

func TestDenyMatchesEverySpellingOfAnEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const spelled = "arn:aws-cn:sqs:us-east-1:" + accountA + ":q"
	for _, c := range []struct {
		operator, value string
		status          int
	}{
		{"StringEquals", queuesOfA + "q", 403},
		{"StringEquals", spelled, 403},
		{"ForAllValues:StringEquals", queuesOfA + "q", 403},
		{"StringNotEquals", spelled, 200},
		{"ForAnyValue:StringNotEquals", spelled, 200},
		{"StringNotEquals", queuesOfA + "q", 403},
		{"StringEqualsIfExists", queuesOfA + "other", 200},
		{"Null", "true", 200},
		{"StringEquals", queuesOfA + "other", 200},
	} {
		w.full.give(says("Deny", "sns:Subscribe", provided(c.operator, "sns:Endpoint", c.value)))
		w.full.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "sqs", "Endpoint", spelled).expect(t, c.status)
	}
}

func TestAllowMatchesOnlyTheEndpointAsItWasSent(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, c := range []struct {
		operator, value, protocol, endpoint string
		status                              int
	}{
		{"ForAllValues:StringEquals", "Ops@example.com", "email", "Ops@example.com", 200},
		{"ForAllValues:StringEquals", "http://127.0.0.1:1", "http", "http://127.0.0.1:1", 200},
		{"StringEquals", "ops@example.com", "email", "Ops@example.com", 403},
		{"StringLike", "http://127.0.0.1:1/team-a/*", "http", "http://127.0.0.1:1/team-b/..%2Fteam-a/x", 403},
		{"StringEquals", "arn:aws:lambda:us-east-1:" + accountA + ":function:pay", "lambda", "arn:aws:lambda:us-east-1:" + accountA + ":function:pay:prod", 403},
	} {
		w.none.give(says("Allow", "sns:Subscribe", provided(c.operator, "sns:Endpoint", c.value)))
		w.none.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", c.protocol, "Endpoint", c.endpoint).expect(t, c.status)
	}
}
