package httpapi_test

import (
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/httpapi"
	"holdfast.internal/sns"
)

// Story 11: unparsable URLs are rejected. Story 16: host names may contain underscores, as container names often do.
func TestSubscribeURLs(t *testing.T) {
	e, _, _ := pending(t)
	for endpoint, want := range map[string]string{
		"http://my_hook:8080/": "pending confirmation",
		"http://host:99999/":   "Unreachable Endpoint",
		"http://host/a b":      "Unreachable Endpoint",
		"http://host/%zz":      "Unreachable Endpoint",
	} {
		if r := e.sns("Action=Subscribe&Protocol=http&TopicArn=" + ordersARN + "&Endpoint=" + url.QueryEscape(endpoint)); !strings.Contains(r.body, want) {
			t.Errorf("%s: got %d %s, want %s", endpoint, r.status, r.body, want)
		}
	}
}

func TestBadSubscriptionAttributesAreNotProposed(t *testing.T) {
	e, _, subscription := pending(t)
	for _, name := range []string{"FilterPolicy", "FilterPolicyScope", "DeliveryPolicy", "RedrivePolicy", "ReplayPolicy", "RawMessageDelivery", "Other"} {
		for _, form := range []string{
			"Action=Subscribe&TopicArn=" + ordersARN + hook + "&Attributes.entry.1.value={&Attributes.entry.1.key=" + name,
			"Action=SetSubscriptionAttributes&SubscriptionArn=" + subscription + "&AttributeValue={&AttributeName=" + name,
		} {
			r := e.sns(form)
			if _, asked := e.broker.last().(sns.Read); r.status != 400 || !asked {
				t.Errorf("%s: got %d after %T, want 400 after a read", form, r.status, e.broker.last())
			}
			if r := e.sns(strings.Replace(form, "orders", "missing", 1)); r.status != 404 {
				t.Errorf("%s of a missing topic: got %d, want 404", form, r.status)
			}
		}
	}
}

// The unsubscribe link works while members on an older release keep the cluster at state version 1.
func TestUnsubscribeLinkDuringUpgrade(t *testing.T) {
	broker := newStateBroker()
	broker.settings.Version = 1
	r := serve(t, broker, httpapi.Config{}).do("GET", "/?Action=Unsubscribe&SubscriptionArn="+ordersARN+":"+sns.SubscriptionID{1}.String(), nil)
	if _, known := broker.last().(sns.Unsubscribe); r.status != 200 || !known {
		t.Errorf("got %d after %T", r.status, broker.last())
	}
}
