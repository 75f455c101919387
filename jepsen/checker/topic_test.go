package checker_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/history"
)

func TestCorrectTopicsAreNeverAccused(t *testing.T) {
	t.Parallel()
	seeds := testenv.Size[uint64](t, 20, 20, 1000)
	covered := checker.Counters{}
	for seed := range seeds {
		w := newTopicWorld(seed, "")
		var report checker.Report
		for _, until := range []time.Duration{w.upTo(20_000), history.Never} {
			if report = w.checkAt(until); len(report.Violations)+len(report.Undecided) > 0 {
				t.Fatalf("seed %d at %s: %s %s", seed, w.now, report, report.Undecided)
			}
		}
		for name, count := range report.Counters {
			covered[name] += count
		}
	}
	for _, name := range []string{
		checker.UnknownOutcomes, checker.CopiesInQueues, checker.FilteredOut, checker.FilterChanges, checker.PostsRetried, checker.RetriesAcrossFaults,
		checker.RetriesUsedUp, checker.TopicInOrder, checker.TopicDuplicates, checker.TopicCalls, checker.TopicLists,
	} {
		if covered[name] < 5*int(seeds) {
			t.Errorf("only %d %s in %d seeds", covered[name], name, seeds)
		}
	}
}

// topicFlaws maps each bug that can be injected into the model to the property that it violates.
var topicFlaws = map[string]string{
	"subscriber is skipped":           "P14-fanout",
	"unanswered publish goes to some": "P14-fanout",
	"copy is made twice":              "P14-fanout",
	"copy is invented":                "P14-fanout",
	"failover forgets jobs":           "P14-fanout",
	"filter is applied at delivery":   "P14-fanout",
	"filter is ignored":               "P14-filter",
	"unsubscribe does nothing":        "P14-filter",
	"failover restarts schedules":     "P14-retry",
	"retry is early":                  "P14-retry",
	"refusal is retried":              "P14-retry",
	"job is given up early":           "P14-retry",
	"copy overtakes":                  "P15-order",
	"copy is numbered anew":           "P15-order",
	"deduplication id is forgotten":   "P15-dedup",
	"deduplication ids collide":       "P15-dedup",
	"window never ends":               "P15-dedup",
	"duplicate is delivered":          "P15-dedup",
	"attribute is stale":              "P16-topics",
	"topic is not found":              "P16-topics",
	"subscription is made twice":      "P16-topics",
	"deleted topic is listed":         "P16b-topics",
}

func TestFlawsOfTopicsAreFound(t *testing.T) {
	t.Parallel()
	for flaw, property := range topicFlaws {
		t.Run(flaw, func(t *testing.T) {
			report := newTopicWorld(1, flaw).checkAt(history.Never)
			i := slices.IndexFunc(report.Violations, func(v checker.Violation) bool { return v.Property == property })
			if i < 0 {
				t.Fatalf("broken: %v, want %s", report.Broken(), property)
			}
			v := report.Violations[i]
			t.Log(v.Text)
			if v.Topic == "" || v.Time <= 0 || v.Time == history.Never || len(v.Operations) == 0 {
				t.Errorf("violation is not placed: %+v", v)
			}
		})
	}
}

// topicRun is how long the clients of a topicWorld run.
const topicRun = 20 * time.Second

// topicWorld runs model topics and their clients in simulated time.
type topicWorld struct {
	flaw       string
	random     *rand.Rand
	now        time.Duration
	agenda     []appointment // scheduled events, sorted by time
	ids        int
	term       uint64
	registry   map[string]*modelEntry
	operations []history.Operation
	samples    []history.Sample
}

type appointment struct {
	at time.Duration
	do func()
}

func newTopicWorld(seed uint64, flaw string) *topicWorld {
	w := &topicWorld{flaw: flaw, random: rand.New(rand.NewPCG(seed, 0)), term: 1, registry: map[string]*modelEntry{}}
	for _, t := range []*modelTopic{{name: "queues"}, {name: "endpoints", posts: true}, {name: "ordered", fifo: true}} {
		t.topicWorld = w
		t.start()
	}
	w.startRegistry()
	w.every(10_000, topicRun, func(next func()) {
		w.term++
		w.note(history.Operation{Kind: history.Fault, Outcome: history.OK, Return: w.now})
		next()
	})
	w.every(500, 2*topicRun, func(next func()) {
		w.samples = append(w.samples, history.Sample{Node: "n1", Call: w.now, Return: w.now, Ready: true, Role: history.Leader, Term: w.term})
		next()
	})
	return w
}

// checkAt runs the simulation until the given time and checks the history so far.
func (w *topicWorld) checkAt(until time.Duration) checker.Report {
	for len(w.agenda) > 0 && w.agenda[0].at < until {
		next := w.agenda[0]
		w.now, w.agenda = next.at, w.agenda[1:]
		next.do()
	}
	return checker.Check(w.operations, checker.Options{Drained: len(w.agenda) == 0, Samples: w.samples, Topics: map[string]checker.Topic{
		"queues":    {},
		"endpoints": {Endpoints: true, Retries: modelRetries, RetryDelay: modelRetryDelay},
		"ordered":   {DedupWindow: modelTopicWindow},
	}})
}

func (w *topicWorld) errs(flaw string) bool { return w.flaw == flaw && w.random.IntN(4) == 0 }

func (w *topicWorld) upTo(ms int64) time.Duration { return time.Duration(1 + w.random.Int64N(ms*1e6)) }

func (w *topicWorld) newID() string {
	w.ids++
	return fmt.Sprint("id-", w.ids)
}

func (w *topicWorld) after(d time.Duration, do func()) {
	i := sort.Search(len(w.agenda), func(i int) bool { return w.agenda[i].at > w.now+d })
	w.agenda = slices.Insert(w.agenda, i, appointment{w.now + d, do})
}

// every repeats step until the given time. After step calls next, it pauses for up to ms milliseconds.
func (w *topicWorld) every(ms int64, until time.Duration, step func(next func())) {
	if w.now < until {
		w.after(w.upTo(ms), func() { step(func() { w.every(ms, until, step) }) })
	}
}

func (w *topicWorld) note(o history.Operation) history.Operation {
	o.ID, o.Call = int64(len(w.operations)), w.now
	w.operations = append(w.operations, o)
	return o
}

// call simulates a client request. Some requests are rejected. Others get no response, and take effect either seconds
// after the client has moved on, or never.
func (w *topicWorld) call(o history.Operation, effect func(*history.Operation), then func(history.Operation)) {
	o.Outcome, o.Return = history.Info, history.Never
	o = w.note(o)
	there := w.upTo(100)
	responded := true
	switch w.random.IntN(30) {
	case 0:
		o.Outcome = history.Fail
	case 1:
		responded = false
	case 2, 3:
		responded = false
		w.after(w.upTo(4000), func() { effect(&o) })
	default:
		o.Outcome = history.OK
		w.after(there, func() { effect(&o) })
	}
	w.after(there+w.upTo(100), func() {
		if responded {
			o.Return = w.now
			w.operations[o.ID] = o
		}
		then(w.operations[o.ID])
	})
}

// start starts the clients of a topic.
func (t *modelTopic) start() {
	for i := range 3 {
		s := &modelSubscriber{name: fmt.Sprint("s", i), arn: t.newID(), filter: history.Filter{To: history.TopLevel}}
		t.subscribers = append(t.subscribers, s)
		t.note(history.Operation{Kind: history.Subscribe, Topic: t.name, Subscription: s.name, Filter: s.filter, Outcome: history.OK})
		t.startCollector(s)
		if i > 0 && !t.fifo {
			t.startChanger(s, i == 2 && !t.posts)
		}
		t.every(600, topicRun, func(next func()) {
			o := history.Operation{Kind: history.Publish, Topic: t.name, Body: t.newID(), Level: t.random.IntN(4)}
			if id := t.random.IntN(40); t.fifo {
				o.Group, o.DedupID = fmt.Sprint(id%2), fmt.Sprint(id)
			}
			t.call(o, t.publish, func(history.Operation) { next() })
		})
	}
}

func (t *modelTopic) startCollector(s *modelSubscriber) {
	t.every(1500, 2*topicRun, func(next func()) {
		o := history.Operation{Kind: history.Collect, Topic: t.name, Subscription: s.name, Queue: s.name}
		t.call(o, func(o *history.Operation) { o.Messages = slices.Clone(s.queue) }, func(o history.Operation) {
			if t.random.IntN(5) > 0 { // otherwise the delete is lost
				s.queue = slices.DeleteFunc(s.queue, func(m history.Delivery) bool { return slices.Contains(o.Messages, m) })
			}
			next()
		})
	})
}

func (t *modelTopic) startChanger(s *modelSubscriber, leaves bool) {
	arn := s.arn
	t.every(2000, topicRun, func(next func()) {
		from := t.random.IntN(3)
		o := history.Operation{Kind: history.SetFilter, Topic: t.name, Subscription: s.name, Handle: arn, Filter: history.Filter{From: from, To: from + 2}}
		if arn == "" {
			o.Kind = history.Subscribe
		} else if leaves && t.random.IntN(2) == 0 {
			o.Kind, o.Filter = history.Unsubscribe, history.Filter{}
		}
		t.call(o, func(o *history.Operation) { t.configure(s, o) }, func(o history.Operation) {
			if o.Outcome == history.OK {
				arn = o.Value
			}
			if o.Outcome == history.OK && o.Kind == history.Unsubscribe {
				arn = ""
			}
			next()
		})
	})
}

func (w *topicWorld) startRegistry() {
	kinds := []history.Kind{
		history.CreateTopic, history.CreateTopic, history.DeleteTopic, history.SetTopic, history.GetTopic,
		history.ListTopics, history.Subscribe, history.Unsubscribe, history.ListSubscriptions,
	}
	arn := "none"
	for range 3 {
		w.every(200, topicRun, func(next func()) {
			o := history.Operation{Kind: kinds[w.random.IntN(len(kinds))], Topic: fmt.Sprint("t", int(w.now.Seconds())/2), Body: w.newID(), Handle: arn}
			w.call(o, w.manage, func(o history.Operation) {
				if o.Kind == history.Subscribe && o.Outcome == history.OK {
					arn = o.Value
				}
				next()
			})
		})
	}
}
