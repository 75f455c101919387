package export

import (
	"fmt"

	"holdfast.internal/sns"
)

func (w *writer) topics() {
	for _, census := range w.view.Topics().Census() {
		key := census.Topic
		if census.Damaged {
			w.put(&Gap{Type: TypeDamaged, Account: key.Account, Topic: key.Name, What: "a command failed halfway, so the topic is left out"})
			continue
		}
		w.topic(key)
		w.subscriptions(key)
		w.omit(key, "unconfirmed subscriptions", census.Pending)
		w.omit(key, "publishes that have not reached all subscriptions", census.Waiting)
		if census.Archive != nil {
			w.omit(key, "archived messages", int(census.Archive.Messages))
		}
	}
	for _, census := range w.view.Topics().JobCensus() {
		w.omit(census.Topic, "waiting deliveries by "+census.Protocol.String(), census.Jobs)
		w.omit(census.Topic, "pauses of subscriptions by "+census.Protocol.String(), census.Paused)
	}
}

func (w *writer) omit(key sns.TopicKey, what string, count int) {
	if count > 0 {
		w.put(&Gap{Type: TypeOmitted, Account: key.Account, Topic: key.Name, What: fmt.Sprintf("%s: %d", what, count)})
	}
}

func (w *writer) topic(key sns.TopicKey) {
	t := &Topic{
		Type: TypeTopic, Account: key.Account, Topic: key.Name, Tags: map[string]string{},
		Attributes:           portable(ask[sns.GetTopicAttributesResult](w, sns.GetTopicAttributes{Topic: key}).Attributes),
		DataProtectionPolicy: ask[sns.GetDataProtectionPolicyResult](w, sns.GetDataProtectionPolicy{Topic: key}).Policy,
	}
	for _, tag := range ask[sns.ListTagsForResourceResult](w, sns.ListTagsForResource{Topic: key}).Tags {
		t.Tags[tag.Key] = tag.Value
	}
	w.put(t)
}

func (w *writer) subscriptions(key sns.TopicKey) {
	list := sns.ListSubscriptionsByTopic{Topic: key, Limit: sns.MaxPage}
	for more := true; more && w.err == nil; {
		page := ask[sns.ListSubscriptionsResult](w, list)
		for _, s := range page.Subscriptions {
			list.After = sns.PlaceOf(s)
			if s.Pending {
				continue
			}
			found := ask[sns.GetSubscriptionAttributesResult](w, sns.GetSubscriptionAttributes{Topic: key, Subscription: s.Subscription})
			w.put(&Subscription{
				Type: TypeSubscription, Account: key.Account, Topic: key.Name, Owner: s.Owner,
				Protocol: s.Protocol.String(), Endpoint: s.Endpoint, Attributes: portable(found.Attributes),
			})
		}
		more = page.More
	}
}

// ask runs a read against an undamaged topic. An error is stored in w.err, which ends the export.
func ask[R sns.Result](w *writer, q sns.Read) (result R) {
	response, refusal := w.view.Topics().Read(w.now, q)
	if refusal != nil {
		w.err = fmt.Errorf("read topic %s: %w", q.Target().Name, refusal)
		return result
	}
	return response.(R)
}

// portable converts attributes to a map, omitting those that depend on the archived messages, which are not exported.
func portable(list []sns.Attribute) map[string]string {
	attributes := map[string]string{}
	for _, a := range list {
		if a.Name != sns.BeginningArchiveTime && a.Name != sns.ReplayPolicy && a.Name != sns.ReplayStatus {
			attributes[string(a.Name)] = a.Value
		}
	}
	return attributes
}
