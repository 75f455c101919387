package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	awssns "github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
)

func topicDeletionPages() []page {
	return slices.Concat(
		withForm("/topics/{account}/{name}/delete", deleteTopic), withForm("/topics/{account}/{name}/subscriptions/{id}/delete", deleteSubscription),
	)
}

func (v *request) deleteTopicButton(t shownTopic) action {
	return toDelete.button(t.Path, "", v.mayCall("sns:DeleteTopic", t.subject()))
}

func pendingDeliveries(n int) string {
	if n == 1 {
		return "1 pending delivery"
	}
	return number(n) + " pending deliveries"
}

func deleteTopic(v *request) error {
	t, err := v.topic()
	gone := isMissing(err)
	if v.blocksForm(err) || unlessMissing(err) != nil { // only the read can tell that the topic was recreated
		return err
	}
	t.Account, t.Name = v.httpRequest.PathValue("account"), v.httpRequest.PathValue("name")
	created := strconv.FormatInt(t.CreatedMS, 10)
	f := formBehind(v.deleteTopicButton(t), "Delete topic "+t.Name, t.Account, t.crumbs())
	f.Groups = []fieldGroup{{Legend: "Confirm", Fields: []field{{Name: "Confirmation", Label: "To confirm, type the topic name", Required: true}}}}
	f.Hidden = map[string]string{"created": created}
	f.Intro = fmt.Sprintf("This cannot be undone. The topic is deleted with its access policy, %s and %s. ",
		plural(t.Confirmed+t.Pending, "subscription"), pendingDeliveries(t.Jobs))
	if t.Waiting > 0 {
		f.Intro += "The fan-out of " + plural(t.Waiting, "message") + " is abandoned. "
	}
	f.Intro += "Subscribed queues keep the messages that they already have."
	f.load(v, nil)
	f.deletes = t.subject()
	subscriptions, err := v.subscriptionKeys(t)
	if unlessMissing(err) != nil {
		return err
	}
	unconfirmed := f.confirmContents(v, "subscription", subscriptions)
	return f.serve(v, func(a *api) (string, error) {
		switch {
		case f.value("Confirmation") != t.Name:
			return "", f.reject("Confirmation", "the name you entered does not match the topic name")
		case !gone && f.Hidden["created"] != created:
			return "", refusef(http.StatusConflict, "the topic was deleted and recreated after this page was loaded")
		case unconfirmed != nil:
			return "", unconfirmed
		}
		_, err := a.SNS.DeleteTopic(v.httpRequest.Context(), &awssns.DeleteTopicInput{TopicArn: new(a.Scope.Topic(arns.Key{Account: t.Account, Name: t.Name}))})
		return donePath("topic", "deleted", topicSubject("", "")), err
	})
}

// subscriptionKeys identifies a topic's first subscriptions, and stands for any others by their number.
func (v *request) subscriptionKeys(t shownTopic) (keys []string, err error) {
	var list admin.TopicSubscriptions
	err = v.get(pathOf("topics", t.Account, t.Name, "subscriptions")+viewQuery{}.With("limit", topicRows), &list)
	for _, s := range list.Subscriptions {
		keys = append(keys, contentKey(s.ARN, s.Endpoint))
	}
	if list.Next != "" {
		keys = append(keys, strconv.Itoa(list.Topic.Confirmed+list.Topic.Pending))
	}
	return keys, err
}

var errUnconfirmed = refusef(http.StatusBadRequest, "a subscription cannot be deleted while it is pending confirmation")

// findSubscription searches a topic's subscriptions, starting at the page that the URL names.
func (v *request) findSubscription(t shownTopic, arn string) (admin.Subscription, error) {
	for after := t.Query["after"]; ; {
		var list admin.TopicSubscriptions
		if err := v.get(t.Path+"/subscriptions"+viewQuery{"after": after}.With("limit", topicRows), &list); err != nil {
			return admin.Subscription{}, err
		}
		if i := slices.IndexFunc(list.Subscriptions, func(s admin.Subscription) bool { return s.ARN == arn }); i >= 0 {
			return list.Subscriptions[i], nil
		}
		if after = list.Next; after == "" {
			return admin.Subscription{}, refusef(http.StatusNotFound, "the subscription does not exist")
		}
	}
}

func deleteSubscription(v *request) error {
	t, ref, err := v.subscription()
	if err != nil {
		return err
	}
	arn := t.ARN + ":" + ref.ID
	s, err := v.findSubscription(t, arn)
	if v.blocksForm(err) {
		return err
	}
	f := formBehind(toDelete.button("", "", v.mayCall("sns:Unsubscribe", t.subject())), "Delete subscription to "+t.Name, t.Account, t.crumbs())
	if err == nil {
		f.Intro = fmt.Sprintf("This cannot be undone. The endpoint %s receives no more messages from the topic. The subscription is deleted with its settings and %s.",
			t.Endpoint(s.Endpoint).Text, pendingDeliveries(s.Jobs))
	}
	if s.Pending {
		f.Denied = cmp.Or(f.Denied, errUnconfirmed)
	}
	return f.serve(v, func(a *api) (string, error) {
		_, err := a.SNS.Unsubscribe(v.httpRequest.Context(), &awssns.UnsubscribeInput{SubscriptionArn: &arn})
		return donePath("subscription", "deleted", t.subject()), err
	})
}
