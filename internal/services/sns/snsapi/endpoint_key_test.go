package snsapi

import (
	"slices"
	"testing"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

func TestNormalFormsOfAnEndpoint(t *testing.T) {
	const function = "arn:aws:lambda:us-east-1:111111111111:function:pay"
	settings := raftfsm.Settings{Region: "us-east-1", Account: "111111111111"}
	settings.Delivery.Functions = "pay=http://127.0.0.1/a,pay:own=http://127.0.0.1/b"
	for _, c := range []struct {
		protocol sns.Protocol
		want     []string // the endpoint, followed by its normalized forms
	}{
		{sns.SQS, []string{"arn:aws-cn:sqs:us-east-1:111111111111:q", "arn:aws:sqs:us-east-1:111111111111:q"}},
		{sns.Lambda, []string{function + ":own", function + ":own"}},
		{sns.Lambda, []string{"arn:aws-cn:lambda:eu-west-1:222222222222:function:pay:x", function + ":x", function}},
		{sns.HTTPS, []string{"https://example.test/b/..%2fa/%2e%2E/c%20d", "https://example.test/b/c%20d"}},
		{sns.HTTPS, []string{"https://example.test/b/..%2fa", "https://example.test/b/..%2Fa"}},
		{sns.HTTPS, []string{"https://u:p@Example.TEST.:0443/x/..//%61/?b=C#d", "https://example.test/a/?b=C"}},
		{sns.HTTP, []string{"http://example.test:443", "http://example.test:443/"}},
		{sns.HTTP, []string{"http://[::ffff:127.0.0.1]:80/", "http://127.0.0.1/"}},
		{sns.HTTP, []string{"http://[0:0::1]:81/", "http://[::1]:81/"}},
		{sns.Email, []string{"Ops@Example.test", "ops@example.test"}},
		{sns.SMS, []string{"+1-555.0100", "+15550100"}},
	} {
		if got := normalForms(&settings, settings.Account, c.protocol, c.want[0]); !slices.Equal(got, c.want[1:]) {
			t.Errorf("got %q, want %q", got, c.want[1:])
		}
	}
}
