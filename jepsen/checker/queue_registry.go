package checker

import (
	"cmp"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"holdfast.internal/jepsen/history"
)

// actions maps the operations on a whole queue to their SQS action names.
var actions = map[history.Kind]string{
	history.CreateQueue: "CreateQueue", history.DeleteQueue: "DeleteQueue", history.Purge: "PurgeQueue",
	history.Set: "SetQueueAttributes", history.Get: "GetQueueAttributes", history.Tag: "TagQueue", history.ReadTag: "ListQueueTags",
}

// queueState is the state of one queue name in a sequential model of the broker.
type queueState struct {
	exists         bool
	attribute, tag string
}

// apply returns the state after o, and whether o's response is correct for state s.
func (s queueState) apply(o *history.Operation) (queueState, bool) {
	if !s.exists && o.Kind != history.CreateQueue {
		return s, o.Error == history.NoSuchQueue
	}
	ok := o.Outcome == history.OK
	switch o.Kind {
	case history.CreateQueue:
		if s.exists && s.attribute != o.Body {
			return s, o.Error == history.QueueExists
		}
		s.exists, s.attribute = true, o.Body
	case history.DeleteQueue:
		s = queueState{}
	case history.Set:
		s.attribute = o.Body
	case history.Tag:
		s.tag = o.Body
	case history.Get:
		ok = ok && o.Value == s.attribute
	case history.ReadTag:
		ok = ok && o.Value == s.tag
	}
	return s, ok
}

// shortLivedQueues returns, by queue name, the calls that observed or may have changed the state of queues created
// during the run. Those are the queues that Options.Queues does not list.
func (r *run) shortLivedQueues() map[string][]transition[queueState] {
	names := map[string][]transition[queueState]{}
	for i := range r.all {
		o := &r.all[i]
		if actions[o.Kind] == "" || o.Queue == "" {
			continue
		}
		tells := o.Outcome == history.OK || o.Error == history.NoSuchQueue || o.Error == history.QueueExists
		mayChange := o.Outcome == history.Info && o.Kind != history.Get && o.Kind != history.ReadTag
		if _, lasting := r.options.Queues[o.Queue]; !lasting && (tells || mayChange) {
			names[o.Queue] = append(names[o.Queue], transition[queueState]{o, func(s queueState) (queueState, bool) { return s.apply(o) }})
		}
	}
	return names
}

// checkQueueRegistry checks that the calls on each queue name are linearizable.
func checkQueueRegistry(r *run, v *verdict) {
	names := r.shortLivedQueues()
	for _, name := range sortedKeys(names) {
		v.counters[RegistryCalls] += len(names[name])
		if o := firstImpossible(v, "queue "+name, names[name]); o != nil {
			v.report(shownBy(o, leadingTo(o, names[name])...),
				"%s of queue %s returned %q %s, which is stale or wrong: no order of the preceding operations explains it",
				actions[o.Kind], name, cmp.Or(o.Error, o.Value, "ok"), when(o))
		}
	}
	checkLastingQueues(r, v)
}

// checkLastingQueues checks the queues that existed from the start. They must exist until they are deleted, and their
// tags must behave as linearizable registers.
func checkLastingQueues(r *run, v *verdict) {
	tags, vanished := map[string][]*history.Operation{}, map[string]bool{}
	for _, o := range r.judged {
		if o.Kind == history.Tag || o.Kind == history.ReadTag {
			tags[o.Queue] = append(tags[o.Queue], o)
		}
		if o.Kind == history.ReadTag && o.Outcome == history.OK {
			v.counters[TagReads]++
		}
		deleted := func(w *history.Operation) bool { return w.Kind == history.DeleteQueue && w.Call <= o.Return }
		if o.Error == history.NoSuchQueue && !vanished[o.Queue] && !slices.ContainsFunc(r.wipes[o.Queue], deleted) {
			vanished[o.Queue] = true
			v.report(shownBy(o), "queue %s was created and never deleted, but %s it was reported as nonexistent", o.Queue, when(o))
		}
	}
	for _, queue := range sortedKeys(tags) {
		checkFresh(registerValues(tags[queue], v), v)
	}
}

// checkQueueLists treats a ListQueues response as a read of whether a queue exists. It checks each name separately,
// because the pages of a listing are read at different times.
func checkQueueLists(r *run, v *verdict) {
	names := r.shortLivedQueues()
	var lists []*history.Operation
	for i := range r.all {
		if o := &r.all[i]; o.Kind == history.ListQueues && o.Outcome == history.OK {
			lists = append(lists, o)
			for _, name := range o.Names {
				if _, lasting := r.options.Queues[name]; !lasting && names[name] == nil {
					names[name] = nil // listed but never created; add the name so that it is checked
				}
			}
		}
	}
	v.counters[QueueLists] += len(lists)
	for _, name := range sortedKeys(names) {
		transitions := slices.Concat(names[name], listings(name, names[name], lists))
		o := firstImpossible(v, "queue "+name, transitions)
		if o == nil || linearizableUntil(o.Return, names[name]) == porcupine.Illegal { // checkQueueRegistry reports failures that need no listing
			continue
		}
		where := shownBy(o, leadingTo(o, transitions)...)
		where.Queue = name
		switch {
		case o.Kind != history.ListQueues:
			v.report(where, "the response to %s of queue %s %s contradicts an earlier ListQueues response", actions[o.Kind], name, when(o))
		case slices.Contains(o.Names, name):
			v.report(where, "ListQueues %s included queue %s, which did not exist at that time", when(o), name)
		default:
			v.report(where, "ListQueues %s omitted queue %s, which existed at that time", when(o), name)
		}
	}
}

// listings converts ListQueues responses into reads of whether the named queue exists. It uses every response that
// includes the name. It uses those that omit it only from the first call on the queue until shortly after the last.
func listings(name string, calls []transition[queueState], lists []*history.Operation) []transition[queueState] {
	var reads []transition[queueState]
	for _, o := range lists {
		listed := slices.Contains(o.Names, name)
		near := len(calls) > 0 && o.Return >= calls[0].Call && o.Call <= calls[len(calls)-1].Call+faultLasts
		if listed || near && strings.HasPrefix(name, o.Queue) {
			reads = append(reads, transition[queueState]{o, func(s queueState) (queueState, bool) { return s, s.exists == listed }})
		}
	}
	return reads
}
