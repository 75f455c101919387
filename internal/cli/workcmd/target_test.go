package workcmd

import "testing"

func TestResolveTarget(t *testing.T) {
	const other = "https://broker.test"
	for _, test := range []struct {
		queue, endpoint string
		want            target // the zero value means that an error is expected
	}{
		{"q.fifo", "", target{defaultEndpoint, "q.fifo", "q.fifo", ""}},
		{other + "/111111111111/q", "", target{other, other + "/111111111111/q", "q", ""}},
		{other + "/111111111111/q", "127.0.0.1:9", target{"http://127.0.0.1:9", other + "/111111111111/q", "q", ""}},
		{"arn:aws:sqs:eu-west-1:111111111111:q", "", target{defaultEndpoint, defaultEndpoint + "/111111111111/q", "q", "eu-west-1"}},
		{queue: "https://sqs.us-east-1.amazonaws.com/111111111111/q"},
		{queue: "q", endpoint: "https://sqs.us-east-1.amazonaws.com"},
		{queue: "arn:aws:sns:eu-west-1:111111111111:q"},
		{queue: other},
		{queue: ""},
	} {
		got, err := resolveTarget(test.queue, test.endpoint)
		if err != nil {
			got = target{}
		}
		if got != test.want {
			t.Errorf("%q at %q: got %+v, %v, want %+v", test.queue, test.endpoint, got, err, test.want)
		}
	}
}
