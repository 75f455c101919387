package queuecmd

import "testing"

func testQueueARN(name string) string { return "arn:aws:sqs:us-east-1:000000000000:" + name }

func TestProtocolFollowsFromTheEndpoint(t *testing.T) {
	for endpoint, want := range map[string]string{
		"http://u:p@hooks.test/a": "http", "https://hooks.test": "https", "ops@example.test": "email",
		testQueueARN("q"): "sqs", "arn:aws:lambda:us-east-1:000000000000:function:f": "lambda",
	} {
		if got, err := (&topicSubscribe{Endpoint: endpoint}).protocol(); got != want || err != nil {
			t.Errorf("%s: got %q, %v, want %s", endpoint, got, err, want)
		}
	}
}
