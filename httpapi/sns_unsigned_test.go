package httpapi_test

import (
	"net/http"
	"testing"

	"holdfast.internal/httpapi"
)

const worldQueueARN = "arn:aws:sqs:us-east-1:" + accountA + ":q"

func TestUnsignedSNSRequestsNeedOpenAccess(t *testing.T) {
	w := newWorld(t)
	parameters := func() []string {
		w.root.call(snsQuery, "CreateTopic", "Name", "t").expect(t, 200)
		return []string{
			"Name", "t", "TopicArn", worldTopic, "ResourceArn", worldTopic, "SubscriptionArn", w.root.subscribe(worldQueueARN),
			"Protocol", "sqs", "Endpoint", worldQueueARN, "Message", "m", "phoneNumber", "+15555550100", "Label", "label",
			"PublishBatchRequestEntries.member.1.Id", "a", "PublishBatchRequestEntries.member.1.Message", "m",
		}
	}
	sms := []string{"PhoneNumber", "+15555550100", "Message", "m"}
	for _, action := range httpapi.ActionsOf("sns") {
		if action != "ConfirmSubscription" { // ConfirmSubscription is authorized by its token
			if got := w.nobody.call(snsQuery, action, parameters()...); got.status != 403 {
				t.Errorf("%s under enforce: got %d %s, want 403", action, got.status, got.body)
			}
		}
	}
	w.nobody.call(snsQuery, "Publish", sms...).expect(t, 403)

	w.open()
	for _, action := range httpapi.ActionsOf("sns") {
		want := w.root.call(snsQuery, action, parameters()...)
		if got := w.nobody.call(snsQuery, action, parameters()...); got.status != want.status {
			t.Errorf("%s: got %d %s, want %d as with a signature", action, got.status, got.body, want.status)
		}
	}
	w.nobody.call(snsQuery, "Publish", sms...).expect(t, 200)
	w.nobody.call(snsQuery, "CreateTopic", "Name", "new").expect(t, 200, accountA+":new<")
}

func TestOpenAccessDoesNotEmpowerLinksOrPages(t *testing.T) {
	w := newWorld(t)
	w.open()
	page := w.nobody
	page.proxy = func(r *http.Request) { r.Header.Set("Origin", foreignOrigin) }
	own := w.nobody.subscribe(worldQueueARN)
	link, _ := http.NewRequest("GET", w.url+"/?Action=Unsubscribe&SubscriptionArn="+own, nil)
	w.send(link).expect(t, 403)
	page.call(snsQuery, "Unsubscribe", "SubscriptionArn", own).expect(t, 403)
	page.call(snsQuery, "Publish", "TopicArn", worldTopic, "Message", "m").expect(t, 403, "--cors-origin")
	w.nobody.call(snsQuery, "GetSubscriptionAttributes", "SubscriptionArn", own).expect(t, 200)

	const topicOfB = "arn:aws:sns:us-east-1:" + accountB + ":t"
	w.b.call(snsQuery, "CreateTopic", "Name", "t").expect(t, 200)
	other := subscriptionElement.FindStringSubmatch(w.b.call(snsQuery, "Subscribe", "TopicArn", topicOfB, "Protocol", "sqs", "Endpoint", inboxARN).body)[1]
	w.nobody.call(snsQuery, "Publish", "TopicArn", topicOfB, "Message", "m").expect(t, 403, "AuthorizationError")
	w.nobody.call(snsQuery, "Unsubscribe", "SubscriptionArn", other).expect(t, 403, "AuthorizationError")
}
