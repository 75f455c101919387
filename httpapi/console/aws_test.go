package console

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/internal/httpapi/awsclient"
)

func TestOutcomeIsUnknownIfAnyAttemptMayHaveBeenApplied(t *testing.T) {
	for outcomes, unknown := range map[string]bool{"not-applied not-applied": false, "unknown not-applied": true, "unknown": true} {
		a := &api{}
		for outcome := range strings.FieldsSeq(outcomes) {
			a.observe(&http.Response{StatusCode: http.StatusServiceUnavailable, Header: http.Header{"X-Holdfast-Outcome": {outcome}}})
		}
		got := a.routeError(errors.New("the request was not applied"))
		if got.OutcomeUnknown != unknown || strings.Contains(got.Text, "not applied") == unknown {
			t.Errorf("%s: got %+v", outcomes, *got)
		}
	}
}

func TestOutcomeStaysUnknownIfARetryIsRejected(t *testing.T) {
	a := &api{}
	a.observe(&http.Response{StatusCode: http.StatusServiceUnavailable})
	a.observe(&http.Response{StatusCode: http.StatusConflict})
	if got := a.routeError(errors.New("it exists")); !got.OutcomeUnknown {
		t.Errorf("got %+v, want an unknown outcome", *got)
	}
}

func TestAlarmsWatchOnlyTheirOwnAccountsQueues(t *testing.T) {
	if _, err := parseDimensions(&api{Clients: &awsclient.Clients{Account: "000000000000"}}, "QueueName=http://h/123456789012/q", nil); err == nil {
		t.Error("a dimension accepted the URL of another account's queue")
	}
}

func TestOnlyAQueuesOwnPathIsAQueueURL(t *testing.T) {
	const queue = "/123456789012/orders"
	a := &api{url: "http://mq.test/prefix"}
	for text, want := range map[string]bool{
		"http://other.test" + queue + "/": true, a.url + queue: true, queue: true,
		"http://other.test/hooks" + queue: false, a.url + "/hooks" + queue: false, "host/hooks" + queue: false, "orders": false,
	} {
		if _, got := a.queueAt(text); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
