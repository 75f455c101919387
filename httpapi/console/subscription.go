package console

import (
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
)

// subscriptionRef names a subscription, which need not exist.
type subscriptionRef struct{ Account, Topic, ID string }

func parseSubscriptionRef(text string) subscriptionRef {
	arn, _ := arns.Parse(text)
	topic, id, _ := strings.Cut(arn.Resource, ":")
	return subscriptionRef{arn.Account, topic, id}
}

// Path returns the path of one of the subscription's pages.
func (s subscriptionRef) Path(page string) string {
	return pathOf("topics", s.Account, s.Topic, "subscriptions", s.ID, page)
}

// subscription returns the subscription named in the URL and loads its topic.
func (v *request) subscription() (shownTopic, subscriptionRef, error) {
	t, err := v.topic()
	if err == nil && !admin.IsSubscriptionARN(t.ARN+":"+v.httpRequest.PathValue("id")) {
		err = errNoPage
	}
	return t, subscriptionRef{t.Account, t.Name, v.httpRequest.PathValue("id")}, err
}

// ActionsOf returns the buttons in a subscription's row.
func (t *topicView) ActionsOf(s admin.Subscription) []action {
	ref := parseSubscriptionRef(s.ARN)
	actions := []action{{Label: "Edit", Path: ref.Path("edit"), Denied: t.editSubscriptionDenied}}
	if s.DeadLetterQueue != "" {
		actions = append(actions, action{Label: "Redrive…", Path: ref.Path("redrive")})
	}
	if !s.Pending { // SNS cannot delete an unconfirmed subscription
		actions = append(actions, action{Label: "Delete…", Path: ref.Path("delete") + t.Query.With(), Danger: true, Denied: t.unsubscribeDenied})
	}
	return actions
}

// deadLetterSubscriptions lists the subscriptions that the user may see whose dead-letter queue is q.
func (v *request) deadLetterSubscriptions(q queueRef) (found []subscriptionRef, err error) {
	var topics admin.QueueTopics
	if err := v.get(q.Path("topics"), &topics); err != nil {
		return nil, err
	}
	for _, arn := range topics.DeadLetterSubscriptions {
		found = append(found, parseSubscriptionRef(arn))
	}
	return found, nil
}
