package sns

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/pure/fields"
)

// layout is the format number at the start of an encoded State. Do not change it for a new field; guard the field with
// fields.Walk.Since instead.
const layout = 1

// maxNumber bounds the ever-increasing counters in a decoded snapshot, so that they cannot overflow later.
const maxNumber = math.MaxUint64 / 2

// ErrVersion means that a state was encoded by another version of this package.
var ErrVersion = errors.New("sns: state of another version")

// errThaw is wrapped by every other error of Thaw.
var errThaw = errors.New("sns: malformed state")

// Encode encodes the state for the given state version, and passes it to write in parts that are valid only during the
// call. States that behave identically from now on have identical encodings.
func (z *Frozen) Encode(version uint32, write func(part []byte)) {
	fields.Encode(version, write, func(f *fields.Walk) {
		f.U64(layout)
		stateFields(f, *z)
	})
}

// Thaw decodes a State that Frozen.Encode wrote with the same version. For any input, it returns either an error or a
// state that satisfies all invariants, and it allocates in proportion to len(data).
func Thaw(data []byte, version uint32) (*State, error) {
	f := &fields.Walk{Data: data, Reading: true, Version: version}
	if v := f.U64(0); f.Err == nil && v != layout {
		return nil, fmt.Errorf("%w: %d", ErrVersion, v)
	}
	s := stateFields(f, Frozen{})
	if err := f.End(); err != nil {
		return nil, fmt.Errorf("%w: %w", errThaw, err)
	}
	return s, nil
}

// stateFields encodes z or, if f is reading, decodes a state and returns it.
func stateFields(f *fields.Walk, z Frozen) *State {
	s := New()
	s.now = z.now.Walk(f)
	s.sms = fields.Ascending(f, z.sms, func(a, b smsAttributes) int { return cmp.Compare(a.account, b.account) }, smsFields)

	w := &topicWalk{f: f, state: s}
	var last *topic
	waiting := make(map[TopicKey]*topic)
	fields.Stream(f, len(z.topics), slices.Values(z.topics), w.topic, func(z frozenTopic) {
		t := w.thawed
		f.Check(last == nil || last.key.compare(t.key) < 0, "topics are not in order")
		last = t
		s.insert(t)
		s.schedule.Note(t, z.tickAt)
		for _, o := range z.fanOuts {
			o.record = slices.Clone(o.record)
			t.fanOuts = append(t.fanOuts, &o)
			s.countFanOut(t, &o, 1)
			waiting[t.key] = t
		}
		s.thawArchive(f, t, z.archive)
	})

	for _, key := range fields.Slice(f, z.unfinished, keyFields) {
		f.Check(waiting[key] != nil, "topic that has nothing to go on with")
		s.unfinished = append(s.unfinished, waiting[key])
		delete(waiting, key)
	}
	f.Check(len(waiting) == 0, "topic that does not go on")
	if f.Since(targetVersion) {
		s.lastDeletedJob = fields.UpTo(f, z.lastDeletedJob, maxNumber)
	}
	return s
}

// topicWalk encodes or decodes topics one at a time. Decoded subscriptions are inserted directly into their indexes.
type topicWalk struct {
	f        *fields.Walk
	state    *State       // state being decoded
	thawed   *topic       // topic being decoded
	last     subscription // previous subscription in the current topic
	internal bool         // whether the current topic is internal
}

func (w *topicWalk) topic(z frozenTopic) frozenTopic {
	f := w.f
	z.header = headerFields(f, z.header)
	z.tickAt = z.tickAt.Walk(f)
	if f.Reading {
		z.settings = z.attributes.topicSettings()
		w.thawed = newTopic(z.header)
	}
	w.last = subscription{}
	w.internal = z.key.isInternal()
	fields.Stream(f, z.subscriptions.Len(), z.subscriptions.All, w.subscription, w.add)
	if ids := z.dedup.Walk(f, w.state.now, z.lastSequence); f.Reading {
		w.thawed.dedup = ids
	}
	z.fanOuts = fields.Slice(f, z.fanOuts, func(f *fields.Walk, o fanOut) fanOut {
		o.body = fields.UpTo(f, o.body, maxNumber)
		o.size = fields.UpTo(f, o.size, math.MaxInt32)
		o.cursor = fields.UpTo(f, o.cursor, maxNumber)
		o.last = fields.UpTo(f, o.last, z.lastNumber)
		o.record = f.Bytes(o.record)
		if w.internal {
			o.forwarded, o.matched = f.Bool(o.forwarded), f.Bool(o.matched)
		}
		if f.Since(boundsVersion) {
			o.fromTarget, o.urgent, o.waitsFor = f.Bool(o.fromTarget), f.Bool(o.urgent), fields.UpTo(f, o.waitsFor, z.lastNumber)
		}
		f.Check(o.body != 0, "publish without a record")
		return o
	})
	if f.Since(jobsVersion) {
		fields.Optional(f, z.jobs, w.jobTable)
	}
	if f.Since(archiveVersion) {
		z.archive = fields.Optional(f, z.archive, archiveFields)
	}
	f.Check(!w.internal || f.Since(targetVersion) && !z.damaged && len(z.attributes) == 0 && z.archive == nil, "invalid internal topic")
	return z
}

func headerFields(f *fields.Walk, h header) header {
	h.key = keyFields(f, h.key)
	h.createdAt = h.createdAt.Walk(f)
	h.lastSequence = fields.UpTo(f, h.lastSequence, maxNumber)
	h.lastNumber = fields.UpTo(f, h.lastNumber, maxNumber)
	h.attributes = attributesFields(f, h.attributes)
	h.tags = fields.Ascending(f, h.tags, func(a, b Tag) int { return cmp.Compare(a.Key, b.Key) }, fields.Tag)
	h.dataProtection = f.Text(h.dataProtection)
	for _, n := range h.counters.all() {
		*n = f.U64(*n)
	}
	h.damaged = f.Bool(h.damaged)
	h.legacyPolicy = semantics.Walk(f, h.attributes.value(Policy), h.legacyPolicy)
	h.policyPredatesDeny = semantics.WalkPredatesDeny(f, h.attributes.value(Policy), h.policyPredatesDeny)
	if f.Since(quotaVersion) {
		h.fullQueues = fullListFields(f, h.fullQueues)
	}
	if f.Since(boundsVersion) {
		h.fullOutboxes = fullListFields(f, h.fullOutboxes)
	}
	if h.key.isInternal() {
		h.unmatched = f.U64(h.unmatched)
	}
	return h
}

func fullListFields(f *fields.Walk, ids []SubscriptionID) []SubscriptionID {
	return fields.List(f, ids, maxFullQueues, func(f *fields.Walk, id SubscriptionID) SubscriptionID {
		f.Fixed(id[:])
		return id
	})
}

func (w *topicWalk) subscription(frozen *subscription) *subscription {
	if w.internal {
		return w.target(frozen)
	}
	f := w.f
	var sub subscription
	if !f.Reading {
		sub = *frozen
	}
	f.Fixed(sub.id[:])
	sub.number = f.U64(sub.number)
	sub.protocol = Protocol(f.Byte(byte(sub.protocol)))
	sub.raw = f.Bool(sub.raw)
	sub.authenticated = f.Bool(sub.authenticated)
	sub.needsAllow = sub.protocol == Lambda && f.Since(binding.Version) && f.Bool(sub.needsAllow)
	sub.endpoint = f.Text(sub.endpoint)
	sub.principal = w.shared(sub.principal, w.last.principal)
	sub.owner = w.shared(sub.owner, w.last.owner)
	m := sub.extra()
	m.attributes = attributesFields(f, m.attributes)
	m.tokens = fields.Slice(f, m.tokens, tokenFields)
	m.expires = m.expires.Walk(f)
	f.Check(byEndpoint(&w.last, &sub) < 0, "subscriptions are not in order")
	w.last = sub
	if !f.Reading {
		return frozen
	}
	if len(m.attributes) > 0 || len(m.tokens) > 0 || m.expires != 0 {
		sub.more = w.compile(m)
	}
	return new(sub)
}

// shared encodes or decodes a string. It takes only one byte in the common case that the string equals before, the
// previous subscription's value.
func (w *topicWalk) shared(text, before string) string {
	if !w.f.Bool(text != before) {
		return before
	}
	return w.state.intern(w.f.Text(text))
}

// compile parses the filter policy and redrive policy from a decoded subscription's attributes.
func (w *topicWalk) compile(m more) *more {
	if text := m.attributes.value(FilterPolicyAttribute); text != "" {
		var err error
		if m.filter, err = ParseFilterPolicy(text, scopeOf(m.attributes.value(FilterPolicyScope))); err != nil {
			w.f.Fail(fmt.Errorf("filter policy: %w", err))
		}
	}
	if text := m.attributes.value(RedrivePolicy); text != "" {
		var err *Error
		_, m.redrive, err = parseRedrivePolicy(text)
		w.f.Check(err == nil, "redrive policy that cannot be")
	}
	return &m
}

// add validates a decoded subscription and adds it to its topic.
func (w *topicWalk) add(sub *subscription) {
	f, t, m := w.f, w.thawed, sub.extra()
	_, numbered := t.receivers.Find(sub)
	f.Check(t.ids[sub.id] == nil && !numbered, "two subscriptions of one id or number")
	f.Check(sub.number <= t.lastNumber && sub.protocol.String() != "", "subscription that cannot be")
	f.Check(!sub.pending() || m.expires != 0, "unconfirmed subscription that is never dropped")
	if f.Err != nil {
		return
	}
	w.state.add(t, sub)
	w.state.noteTokens(t, sub)
}

func tokenFields(f *fields.Walk, t confirmationToken) confirmationToken {
	f.Fixed(t.token[:])
	t.until = t.until.Walk(f)
	return t
}

func smsFields(f *fields.Walk, a smsAttributes) smsAttributes {
	return smsAttributes{account: f.Text(a.account), attributes: attributesFields(f, a.attributes)}
}

func attributesFields(f *fields.Walk, all attributes) attributes {
	byName := func(a, b Attribute) int { return cmp.Compare(a.Name, b.Name) }
	return fields.Ascending(f, all, byName, func(f *fields.Walk, a Attribute) Attribute {
		return Attribute{Name: AttributeName(f.Text(string(a.Name))), Value: f.Text(a.Value)}
	})
}

func keyFields(f *fields.Walk, k TopicKey) TopicKey {
	return TopicKey{Account: f.Text(k.Account), Name: f.Text(k.Name)}
}
