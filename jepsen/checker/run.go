package checker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"holdfast.internal/jepsen/history"
)

// run is a history sorted by what it is about.
type run struct {
	options      Options
	sends        map[string]*history.Operation // by body
	messages     []*message                    // by key
	byKey        map[key]*message
	receives     map[string]*receives              // by queue
	repeats      map[dedupKey][]*history.Operation // sends to FIFO queues that may have been stored
	attempts     map[attemptKey]bool               // receives from FIFO queues without an answer
	disturbances []disturbance                     // by beginning
	sources      map[string]string                 // by queue: from which its messages are moved
	wipes        map[string][]*history.Operation   // by queue: purges and deletions that may have taken effect
	full         map[*history.Operation]bool       // what mayBeFull has found
	unknownSends map[string]int                    // by queue
	judged       []*history.Operation              // those on the queues of the options
	all          []history.Operation
	topics       []*topic
	cluster      *cluster
}

type key struct{ queue, id string }

// attemptKey is what receives have in common that are the same attempt.
type attemptKey struct{ queue, attempt string }

// receives are the receives of one queue that say something besides what they
// handed out.
type receives struct {
	unknown []*history.Operation // Info, by call
	empty   []*history.Operation // OK and without messages, by call
	anew    []*history.Operation // OK, and may have been started anew
}

// unknownBefore returns how many receives without an answer were called before t.
func (r *receives) unknownBefore(t time.Duration) int { return calledBefore(r.unknown, t) }

// calledBefore returns how many of the operations, which are sorted by call, were called before t.
func calledBefore(operations []*history.Operation, t time.Duration) int {
	n, _ := slices.BinarySearchFunc(operations, t, func(o *history.Operation, t time.Duration) int {
		return cmp.Compare(o.Call, t)
	})
	return n
}

// message is everything that a history tells about one message in one queue.
type message struct {
	key
	send       *history.Operation // the acknowledged send; nil if there is none
	deliveries []*delivered       // by receive count
	deletes    []*history.Operation
	changes    []*history.Operation
	accepts    []*history.Operation // all acknowledged sends that got its id

	wiped    time.Duration // it was not purged before, nor its queue deleted; Never if it cannot have been
	movable  time.Duration // it was not moved to another queue before; likewise
	next     *message      // the same in the next queue in which it was seen
	previous *message
}

func (m *message) String() string { return "message " + m.id + " of queue " + m.queue }

// gone returns when the message may first have left its queue; Never if it cannot have.
func (m *message) gone() time.Duration { return min(m.deletable(), m.wiped, m.movable) }

// firstSeen returns the first answer that tells of the message.
func (m *message) firstSeen() *history.Operation {
	responses := slices.Clone(m.accepts)
	for _, h := range m.deliveries {
		responses = append(responses, h.Operation)
	}
	return slices.MinFunc(responses, func(a, b *history.Operation) int { return cmp.Compare(a.Return, b.Return) })
}

// lastDelivery is nil if there is none.
func (m *message) lastDelivery() *delivered {
	if len(m.deliveries) == 0 {
		return nil
	}
	return m.deliveries[len(m.deliveries)-1]
}

// deletable returns when a delete may first have taken effect; Never if none can.
func (m *message) deletable() time.Duration {
	first := history.Never
	for _, d := range m.deletes {
		if d.Outcome != history.Fail {
			first = min(first, d.Call)
		}
	}
	return first
}

// delivered is one message in one answer.
type delivered struct {
	*history.Operation // the receive
	delivery           *history.Delivery
	visibility         time.Duration
	renewable          bool          // an attempt without an answer may begin the lease anew at any time
	earliest           time.Duration // it was not handed out before
	end                time.Duration // its deadline was not before
	latest             time.Duration // its deadline was not after; Never if unknown
}

// receive is nil if h is.
func (h *delivered) receive() *history.Operation {
	if h == nil {
		return nil
	}
	return h.Operation
}

func newRun(operations []history.Operation, o Options) *run {
	r := &run{
		topics: newTopics(operations, o.Topics), cluster: newCluster(operations, o.Samples),
		options: o, sends: map[string]*history.Operation{}, byKey: map[key]*message{},
		receives: map[string]*receives{}, all: operations, repeats: map[dedupKey][]*history.Operation{},
		attempts: map[attemptKey]bool{}, sources: map[string]string{},
		wipes: map[string][]*history.Operation{}, unknownSends: map[string]int{}, full: map[*history.Operation]bool{},
	}
	for i := range operations {
		switch o := &operations[i]; {
		case o.Kind == history.Fault, o.Kind == history.Stall:
			r.addDisturbance(o)
		case o.Kind == history.Receive && o.Outcome == history.Info && o.Attempt != "":
			r.attempts[attemptKey{o.Queue, o.Attempt}] = true
		}
	}
	handles := map[string]*message{}
	for i := range operations {
		if _, judged := o.Queues[operations[i].Queue]; judged {
			r.judged = append(r.judged, &operations[i])
		}
	}
	for _, o := range r.judged {
		r.addReceive(o, handles)
	}
	for _, o := range r.judged {
		r.addOther(o, handles)
	}
	slices.SortFunc(r.messages, func(a, b *message) int {
		return cmp.Or(cmp.Compare(a.queue, b.queue), cmp.Compare(a.id, b.id))
	})
	for _, m := range r.messages {
		slices.SortStableFunc(m.deliveries, func(a, b *delivered) int {
			return cmp.Or(cmp.Compare(a.delivery.Count, b.delivery.Count), cmp.Compare(a.Call, b.Call))
		})
		m.bound()
		m.wiped = r.wipeable(m)
	}
	for _, q := range r.receives {
		byCall := func(a, b *history.Operation) int { return cmp.Compare(a.Call, b.Call) }
		slices.SortFunc(q.unknown, byCall)
		slices.SortFunc(q.empty, byCall)
	}
	r.followMoves()
	return r
}

// only returns the run of the operations on some queues.
func (r *run) only(queues map[string]Queue) *run {
	var operations []history.Operation
	for i := range r.all {
		o := &r.all[i]
		if _, wanted := queues[o.Queue]; wanted || o.Kind == history.Fault || o.Kind == history.Stall {
			operations = append(operations, *o)
		}
	}
	part := newRun(operations, Options{Queues: queues, Slack: r.options.Slack, Drained: r.options.Drained, Cluster: r.options.Cluster})
	part.cluster = r.cluster
	return part
}

func (r *run) apply(check func(*run, *verdict), v *verdict) {
	if check != nil {
		check(r, v)
	}
}

func (r *run) message(queue, id string) *message {
	k := key{queue, id}
	m := r.byKey[k]
	if m == nil {
		m = &message{key: k}
		r.byKey[k] = m
		r.messages = append(r.messages, m)
	}
	return m
}

// messagesOf returns the messages of a queue.
func (r *run) messagesOf(queue string) []*message {
	from := sort.Search(len(r.messages), func(i int) bool { return r.messages[i].queue >= queue })
	until := sort.Search(len(r.messages), func(i int) bool { return r.messages[i].queue > queue })
	return r.messages[from:until]
}

func (r *run) queue(name string) *receives {
	q := r.receives[name]
	if q == nil {
		q = &receives{}
		r.receives[name] = q
	}
	return q
}

func (r *run) addReceive(o *history.Operation, handles map[string]*message) {
	if o.Kind != history.Receive && o.Kind != history.Invocation {
		return
	}
	q := r.queue(o.Queue)
	switch {
	case o.Outcome == history.Info:
		q.unknown = append(q.unknown, o)
	case o.Outcome == history.OK && len(o.Messages) == 0:
		q.empty = append(q.empty, o)
	}
	if o.Outcome == history.OK && r.options.Cluster && r.nearFault(o) {
		q.anew = append(q.anew, o)
	}
	for i := range o.Messages {
		d := &o.Messages[i]
		h := &delivered{Operation: o, delivery: d, visibility: r.visibility(o), renewable: r.attempts[attemptKey{o.Queue, o.Attempt}]}
		m := r.message(o.Queue, d.MessageID)
		m.deliveries = append(m.deliveries, h)
		handles[d.Handle] = m
	}
}

// visibility is how long the leases are that a receive grants.
func (r *run) visibility(o *history.Operation) time.Duration {
	if o.Visibility == history.QueueDefault {
		return r.options.Queues[o.Queue].VisibilityTimeout
	}
	return o.Visibility
}

func (r *run) addOther(o *history.Operation, handles map[string]*message) {
	switch o.Kind {
	case history.Send:
		r.sends[o.Body] = o
		if o.Outcome == history.Info {
			r.unknownSends[o.Queue]++
		}
		if o.Outcome == history.OK {
			m := r.message(o.Queue, o.MessageID)
			m.send, m.accepts = o, append(m.accepts, o)
		}
		if o.DedupID != "" && o.Outcome != history.Fail {
			k := r.dedupKey(o)
			r.repeats[k] = append(r.repeats[k], o)
		}
	case history.Delete:
		if m := handles[o.Handle]; m != nil {
			m.deletes = append(m.deletes, o)
		}
	case history.Change, history.Defer, history.Park:
		if m := handles[o.Handle]; m != nil {
			m.changes = append(m.changes, o)
		}
	case history.Purge, history.DeleteQueue:
		if o.Outcome != history.Fail {
			r.wipes[o.Queue] = append(r.wipes[o.Queue], o)
		}
	}
}

func seconds(t time.Duration) string {
	if t == history.Never {
		return "never"
	}
	return fmt.Sprintf("%.3f", t.Seconds())
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K {
	return slices.Sorted(maps.Keys(m))
}
