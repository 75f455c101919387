package admin

import (
	"fmt"
	"maps"
	"slices"

	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// addQueueFlow adds the queues, and the arrows to their dead-letter queues.
func addQueueFlow(b *flow.Builder, facts *trouble.Facts) {
	for _, q := range facts.Queues {
		box := flow.Box{
			Subject: queueTarget(q.Queue), Depths: []flow.Depth{{Name: "available", Messages: q.Visible}, {Name: "in flight", Messages: q.InFlight}},
			Traffic: flow.Traffic{Name: "sent", Total: q.Sent, At: facts.Now, OwnRate: perSecond(q.Activity.Rates.Sent, q.Activity.Rates.Over)},
		}
		if q.Delayed > 0 {
			box.Depths = append(box.Depths, flow.Depth{Name: "delayed", Messages: q.Delayed})
		}
		b.AddBox(box)
		if q.DeadLetterTarget != (sqs.QueueKey{}) {
			b.AddArrow(flow.Arrow{From: box.Subject, To: queueTarget(q.DeadLetterTarget), DeadLetters: true})
		}
	}
}

// addTopicFlow adds the topics, and the arrows of their confirmed subscriptions.
func (s *server) addTopicFlow(b *flow.Builder, facts *trouble.Facts) {
	pending := map[sns.TopicKey]int{}
	for _, c := range s.Node.JobCensus() {
		pending[c.Topic] += c.Jobs
	}
	for _, t := range s.Node.Topics() {
		b.AddBox(flow.Box{
			Subject: trouble.SubjectOfTopic(t.Topic), Depths: []flow.Depth{{Name: "pending", Messages: pending[t.Topic] + t.Waiting}},
			Traffic: flow.Traffic{Name: "published", Total: t.Published},
		})
	}
	for _, t := range facts.Topics {
		addSubscriptionFlow(b, t)
	}
}

// endpointKinds names the endpoints that have no box of their own. Their addresses are left out, because they can hold secrets.
var endpointKinds = map[sns.Protocol]string{sns.HTTP: "webhook", sns.HTTPS: "webhook", sns.Email: "email", sns.EmailJSON: "email", sns.SMS: "SMS"}

func addSubscriptionFlow(b *flow.Builder, t *sns.Checkup) {
	topic, problems, endpoints := trouble.SubjectOfTopic(t.Topic), map[sns.SubscriptionID]string{}, map[string]int{}
	endpointsOf := func(kind string) trouble.Subject {
		return trouble.Subject{Type: trouble.SubjectType(kind), Account: topic.Account, Name: topic.Name}
	}
	for _, stalled := range t.Stalled {
		if problems[stalled.Subscription] = flow.Failing; stalled.Paused {
			problems[stalled.Subscription] = flow.Paused
		}
	}
	for _, route := range t.Routes {
		to := b.Destination(route.Endpoint)
		if kind := endpointKinds[route.Protocol]; kind != "" {
			to = endpointsOf(kind)
			endpoints[kind]++
		}
		b.AddArrow(flow.Arrow{From: topic, To: to, Problem: problems[route.Subscription]})
		if q := route.DeadLetters; q.Name != "" {
			b.AddArrow(flow.Arrow{From: topic, To: queueTarget(sqs.QueueKey{Account: q.Account, Name: q.Name}), DeadLetters: true})
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(endpoints)) {
		title := "1 endpoint"
		if n := endpoints[kind]; n > 1 {
			title = fmt.Sprintf("%d endpoints", n)
		}
		b.AddBox(flow.Box{Subject: endpointsOf(kind), Owner: topic, Title: title})
	}
	if len(t.Routes) < t.Confirmed {
		b.Incomplete(topic.Account)
	}
}
