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

// run is a history, indexed by message, queue and topic for the checks.
type run struct {
	options      Options
	sends        map[string]*history.Operation // keyed by message body
	messages     []*message                    // sorted by queue and message ID
	byKey        map[key]*message
	receives     map[string]*receives              // keyed by queue name
	repeats      map[dedupKey][]*history.Operation // sends to FIFO queues that may have been stored
	attempts     map[attemptKey]bool               // attempt IDs of FIFO receives with an unknown outcome
	disturbances []disturbance                     // faults and stalls, sorted by start time
	sources      map[string]string                 // maps the destination queue of moves to its source queue
	wipes        map[string][]*history.Operation   // per queue, the purges and deletions that may have taken effect
	full         map[*history.Operation]bool       // cached results of mayBeFull
	unknownSends map[string]int                    // number of sends with an unknown outcome, per queue
	judged       []*history.Operation              // operations on the queues in options.Queues
	all          []history.Operation
	topics       []*topic
	cluster      *cluster
}

type key struct{ queue, id string }

// attemptKey identifies the FIFO receives that share a ReceiveRequestAttemptId.
type attemptKey struct{ queue, attempt string }

// receives holds those receives of one queue that matter to the checks for reasons other than the messages they
// returned.
type receives struct {
	unknown []*history.Operation // receives with an unknown outcome, sorted by call time
	empty   []*history.Operation // successful receives without messages, sorted by call time
	anew    []*history.Operation // successful receives that may have been re-executed; see Options.Cluster
}

// unknownBefore returns the number of receives with an unknown outcome that were called before t.
func (r *receives) unknownBefore(t time.Duration) int { return calledBefore(r.unknown, t) }

// calledBefore returns how many of the operations, which are sorted by call, were called before t.
func calledBefore(operations []*history.Operation, t time.Duration) int {
	n, _ := slices.BinarySearchFunc(operations, t, func(o *history.Operation, t time.Duration) int {
		return cmp.Compare(o.Call, t)
	})
	return n
}

// message holds everything that a history records about one message in one queue.
type message struct {
	key
	send       *history.Operation // the acknowledged send; nil if there is none
	deliveries []*delivered       // sorted by receive count
	deletes    []*history.Operation
	changes    []*history.Operation
	accepts    []*history.Operation // all acknowledged sends that returned this message's ID

	wiped    time.Duration // earliest time a purge or queue deletion may have removed it, or Never
	movable  time.Duration // earliest time it may have moved to another queue, or Never
	next     *message      // this message's record in the next queue in which it was seen
	previous *message
}

func (m *message) String() string { return "message " + m.id + " of queue " + m.queue }

// gone returns the earliest time at which the message may have left its queue, or Never.
func (m *message) gone() time.Duration { return min(m.deletable(), m.wiped, m.movable) }

// firstSeen returns the send or receive whose response first mentioned the message.
func (m *message) firstSeen() *history.Operation {
	responses := slices.Clone(m.accepts)
	for _, h := range m.deliveries {
		responses = append(responses, h.Operation)
	}
	return slices.MinFunc(responses, func(a, b *history.Operation) int { return cmp.Compare(a.Return, b.Return) })
}

// lastDelivery returns the delivery with the highest receive count, or nil if there is none.
func (m *message) lastDelivery() *delivered {
	if len(m.deliveries) == 0 {
		return nil
	}
	return m.deliveries[len(m.deliveries)-1]
}

// deletable returns the earliest time at which a delete of the message may have taken effect, or Never.
func (m *message) deletable() time.Duration {
	first := history.Never
	for _, d := range m.deletes {
		if d.Outcome != history.Fail {
			first = min(first, d.Call)
		}
	}
	return first
}

// delivered is one delivery of a message, in the response to a receive.
type delivered struct {
	*history.Operation // the receive that returned the message
	delivery           *history.Delivery
	visibility         time.Duration
	renewable          bool          // an unanswered receive with the same attempt ID may restart the timeout at any time
	earliest           time.Duration // earliest possible time of the delivery
	end                time.Duration // earliest possible expiry of the visibility timeout
	latest             time.Duration // latest possible expiry of the visibility timeout; Never if unknown
}

// receive returns the receive operation of the delivery, or nil if h is nil.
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

// only returns a run that is restricted to the operations on the given queues, plus faults and stalls.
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

// visibility returns the visibility timeout that operation o sets: its own, or else the queue's default.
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
