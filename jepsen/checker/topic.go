package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"holdfast.internal/jepsen/history"
)

// topic holds everything that a history records about one topic in Options.Topics.
type topic struct {
	Topic
	publishes     []*publish // sorted by call time
	byBody        map[string]*publish
	subscriptions []*subscription
	strays        []arrival // deliveries that match no publish
}

// publish is a Publish operation, with what is known about its effect.
type publish struct {
	*history.Operation
	done      time.Duration // time by which the publish certainly took effect; Never if it may not have
	id        string        // message ID, from the acknowledgment or a delivery
	duplicate bool          // FIFO: the publish was deduplicated to another publish's message
}

func (p *publish) String() string {
	return fmt.Sprintf("message %s (attribute level=%d, published %s)", cmp.Or(p.id, "without a known ID"), p.Level, when(p.Operation))
}

// shownBy returns a Violation for p's message at operation o, with others and the publish as further evidence.
func (p *publish) shownBy(o *history.Operation, others ...*history.Operation) Violation {
	where := shownBy(o, append(slices.Clip(others), p.Operation)...)
	where.Message = p.id
	return where
}

// subscription is one subscriber (a queue or an endpoint), across all the times that it was subscribed.
type subscription struct {
	name      string
	settings  []filterSetting // sorted by call time
	posts     map[*publish][]*history.Operation
	copies    map[*publish][]arrival // copies seen in the subscriber's queue or dead-letter queue
	collected []arrival              // all copies, in the order in which they were first seen
}

// arrival is a delivery to a subscriber: an HTTP Post, or a message that a Collect received from a queue.
type arrival struct {
	*history.Operation
	message *history.Delivery // nil for a Post
}

// filterSetting is a Subscribe, SetFilter or Unsubscribe that may have taken effect.
type filterSetting struct {
	*history.Operation
	replaced time.Duration // time by which this setting was certainly replaced; Never if it may still apply
}

// newTopics groups the operations by topic, and returns the known topics sorted by name.
func newTopics(operations []history.Operation, known map[string]Topic) []*topic {
	var topics []*topic
	byName := map[string]*topic{}
	for _, name := range sortedKeys(known) {
		byName[name] = &topic{Topic: known[name], byBody: map[string]*publish{}}
		topics = append(topics, byName[name])
	}
	// Two passes are needed, because a long poll can be called before the publishes whose messages it returns.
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

// arrived returns the publish that explains an arrival at the given time, and notes that it had taken effect by then.
// If there is none, it records the arrival as a stray and returns nil.
func (t *topic) arrived(a arrival, body, id string, at time.Duration) *publish {
	p := t.byBody[body]
	if p == nil || at < p.Call || id != "" && p.id != "" && id != p.id {
		t.strays = append(t.strays, a)
		return nil
	}
	p.done, p.id = min(p.done, at), cmp.Or(p.id, id)
	return p
}

// markDuplicates marks all publishes of each FIFO message as duplicates except the original, which is the publish whose
// body was delivered, or else the first.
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

// boundSettings computes until when each subscription setting may apply. A setting with an unknown outcome may take
// effect at any time, unless its subscription ARN has been unsubscribed.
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

// wants reports whether the subscription may have matched publish p, and whether it must have. held lists the settings
// that may have applied at the time.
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
