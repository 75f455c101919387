package httpapi_test

import (
	"net/http"
	"regexp"
	"testing"

	"holdfast.internal/httpapi"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

// open disables authentication. The access key ID then selects the account, so user b gets its account ID as its key.
func (w *world) open() {
	w.do(raftfsm.SetSetting{Name: "access", Value: "open"})
	w.b.key = sigv4.Credentials{ID: accountB, Secret: "any"}
}

var subscriptionElement = regexp.MustCompile(`<SubscriptionArn>(arn:.*)</SubscriptionArn>`)

// subscribe subscribes a queue to the world's topic, and returns the ARN of the subscription.
func (a actor) subscribe(queueARN string) string {
	a.w.t.Helper()
	r := a.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "sqs", "Endpoint", queueARN)
	match := subscriptionElement.FindStringSubmatch(r.body)
	if match == nil {
		a.w.t.Fatalf("got %d %s, want a subscription", r.status, r.body)
	}
	return match[1]
}

func TestOnlyItsOwnerReadsAndChangesASubscription(t *testing.T) {
	for _, access := range []string{"enforce", "open"} {
		t.Run(access, func(t *testing.T) {
			w := worldWithInbox(t)
			w.root.call(snsQuery, "AddPermission", "TopicArn", worldTopic, "Label", "b", "AWSAccountId.member.1", accountB, "ActionName.member.1", "Subscribe").expect(t, 200)
			if access == "open" {
				w.open()
			}
			get := []string{"SubscriptionArn", w.b.subscribe(inboxARN)}
			set := append(get, "AttributeName", "FilterPolicy", "AttributeValue", `{"matches":["nothing"]}`)
			for _, topicOwner := range []actor{w.root, w.full} {
				topicOwner.call(snsQuery, "SetSubscriptionAttributes", set...).expect(t, 403, "AuthorizationError", "Not authorized to access this subscription")
				topicOwner.call(snsQuery, "GetSubscriptionAttributes", get...).expect(t, 403, "AuthorizationError", "Not authorized to access this subscription")
			}
			w.publishToInbox("Notification")
			w.b.call(snsQuery, "SetSubscriptionAttributes", set...).expect(t, 200)
			w.b.call(snsQuery, "GetSubscriptionAttributes", get...).expect(t, 200, "nothing")

			status := func(as httpapi.Principal) int {
				r := w.nobody.request(snsQuery, "GetSubscriptionAttributes", "SubscriptionArn="+get[1])
				response, err := w.server.Call(r, as)
				if err != nil {
					t.Fatal(err)
				}
				return response.StatusCode
			}
			if got := status(httpapi.Principal{Account: accountA}); got != http.StatusOK {
				t.Errorf("operator on the admin port: got %d, want 200", got)
			}
			user, _ := w.node.Identities().Key(w.full.key.ID)
			if got := status(httpapi.Principal{Account: accountA, KeyID: w.full.key.ID, UserID: user.ID}); got != http.StatusForbidden && access == "enforce" {
				t.Errorf("user on the admin port: got %d, want 403", got)
			}

			w.full.call(snsQuery, "ListSubscriptionsByTopic", "TopicArn", worldTopic).expect(t, 200, get[1])
			w.full.call(snsQuery, "Unsubscribe", get...).expect(t, 200)
			w.b.call(snsQuery, "GetSubscriptionAttributes", get...).expect(t, 403)
		})
	}
}
