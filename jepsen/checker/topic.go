package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// topic is everything that a history tells about one of Options.Topics.
type topic struct {
	Topic
	publishes     []*publish // by call
	byBody        map[string]*publish
	subscriptions []*subscription
	strays        []arrival // with bodies that were not published
}

// publish is a Publish and what came of it.
type publish struct {
	*history.Operation
	done      time.Duration // it had taken effect by then; Never if it may not have
	id        string        // of its message, as acknowledged or delivered
	duplicate bool          // FIFO: its id is that of another publish's message
}

func (p *publish) String() string {
	return fmt.Sprintf("message %s (attribute level=%d, published %s)", cmp.Or(p.id, "without a known ID"), p.Level, when(p.Operation))
}

// shownBy places a violation about the message at o.
func (p *publish) shownBy(o *history.Operation, others ...*history.Operation) Violation {
	where := shownBy(o, append(slices.Clip(others), p.Operation)...)
	where.Message = p.id
	return where
}

// subscription is a queue or endpoint, however often it was subscribed.
type subscription struct {
	name      string
	settings  []filterSetting // by call
	posts     map[*publish][]*history.Operation
	copies    map[*publish][]arrival // in its queue, or its dead-letter queue
	collected []arrival              // all copies, as they were first seen
}

// arrival is a Post, or a message in the answer to a Collect.
type arrival struct {
	*history.Operation
	message *history.Delivery // nil for a Post
}

// filterSetting is a Subscribe, SetFilter or Unsubscribe that may have taken effect.
type filterSetting struct {
	*history.Operation
	replaced time.Duration // it no longer held by then; Never if it still may
}

// newTopics sorts the operations on the known topics, and returns these by name.
func newTopics(operations []history.Operation, known map[string]Topic) []*topic {
	var topics []*topic
	byName := map[string]*topic{}
	for _, name := range sortedKeys(known) {
		byName[name] = &topic{Topic: known[name], byBody: map[string]*publish{}}
		topics = append(topics, byName[name])
	}
	// A long poll is called before the publishes that it collects: hence two passes.
	for _, add := range []func(*topic, *history.Operation){(*topic).addRequest, (*topic).addArrivals} {
		for i := range operations {
			if o := &operations[i]; byName[o.Topic] != nil && o.Outcome != history.Fail {
				add(byName[o.Topic], o)
			}
		}
	}
	for _, t := range topics {
		t.markDuplicates()
		for _, s := range t.subscriptions {
			s.boundSettings()
		}
	}
	return topics
}

func (t *topic) subscription(name string) *subscription {
	for _, s := range t.subscriptions {
		if s.name == name {
			return s
		}
	}
	s := &subscription{name: name, posts: map[*publish][]*history.Operation{}, copies: map[*publish][]arrival{}}
	t.subscriptions = append(t.subscriptions, s)
	return s
}

func (t *topic) addRequest(o *history.Operation) {
	switch o.Kind {
	case history.Publish, history.PutEvent:
		p := &publish{Operation: o, done: o.Return, id: o.MessageID}
		t.publishes, t.byBody[o.Body] = append(t.publishes, p), p
	case history.Subscribe, history.SetFilter, history.Unsubscribe:
		s := t.subscription(o.Subscription)
		s.settings = append(s.settings, filterSetting{o, history.Never})
	}
}

func (t *topic) addArrivals(o *history.Operation) {
	if o.Kind == history.Post {
		if p := t.arrived(arrival{o, nil}, o.Body, o.MessageID, o.Call); p != nil {
			s := t.subscription(o.Subscription)
			s.posts[p] = append(s.posts[p], o)
		}
	}
	for i := range o.Messages {
		a, s := arrival{o, &o.Messages[i]}, t.subscription(o.Subscription)
		p := t.arrived(a, a.message.Body, a.message.PublishID, o.Return)
		if p != nil && !slices.ContainsFunc(s.copies[p], func(b arrival) bool { return b.message.MessageID == a.message.MessageID }) {
			s.copies[p], s.collected = append(s.copies[p], a), append(s.collected, a)
		}
	}
}

// arrived returns the publish that an arrival at a time proves; nil if there is none.
func (t *topic) arrived(a arrival, body, id string, at time.Duration) *publish {
	p := t.byBody[body]
	if p == nil || at < p.Call || id != "" && p.id != "" && id != p.id {
		t.strays = append(t.strays, a)
		return nil
	}
	p.done, p.id = min(p.done, at), cmp.Or(p.id, id)
	return p
}

// markDuplicates leaves one publish of each message of a FIFO topic unmarked: that whose
// body arrived, or else the first.
func (t *topic) markDuplicates() {
	if t.DedupWindow == 0 {
		return
	}
	originals := map[string]*publish{}
	for _, p := range t.publishes {
		if originals[p.id] == nil || slices.ContainsFunc(t.subscriptions, func(s *subscription) bool { return len(s.copies[p]) > 0 }) {
			originals[p.id] = p
		}
	}
	for _, p := range t.publishes {
		p.duplicate = originals[p.id] != p
	}
}

// boundSettings works out until when each setting may hold. One without an answer may take
// effect at any time, unless it names an ARN that has been unsubscribed.
func (s *subscription) boundSettings() {
	for i := range s.settings {
		setting := &s.settings[i]
		for _, later := range s.settings[i+1:] {
			if later.Call > setting.replaced {
				break
			}
			if setting.Return < later.Call || later.Kind == history.Unsubscribe && later.Handle == setting.Handle {
				setting.replaced = min(setting.replaced, later.Return)
			}
		}
	}
}

// wants reports whether the subscription may have matched a publish, and whether it must
// have, with the settings that may have held then.
func (s *subscription) wants(p *publish) (may, must bool, held []*history.Operation) {
	subscribed, all := false, true
	for _, setting := range s.settings {
		if setting.Call > p.done {
			break
		}
		subscribed = subscribed || setting.Return < p.Call
		if setting.replaced >= p.Call {
			passes := setting.Filter.Passes(p.Level)
			may, all, held = may || passes, all && passes, append(held, setting.Operation)
		}
	}
	return may, subscribed && all, held
}
