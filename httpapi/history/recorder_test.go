package history

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// fakeNode names each of its queues and topics after its slice index.
type fakeNode struct {
	now       clustertime.Time
	createdAt clustertime.Time // creation time of every queue
	queues    []sqs.QueueCensus
	topics    []sns.TopicCensus
	jobs      []sns.JobCensus
	unready   atomic.Bool
	censuses  atomic.Int64
}

func newNode(queues, topics int) (*fakeNode, *Recorder) {
	n := &fakeNode{queues: make([]sqs.QueueCensus, queues), topics: make([]sns.TopicCensus, topics)}
	for i := range queues {
		n.queues[i].Queue.Name = strconv.Itoa(i)
	}
	for i := range topics {
		n.topics[i].Topic.Name = strconv.Itoa(i)
	}
	return n, NewRecorder(n)
}

func (n *fakeNode) Ready() (bool, []string)    { return !n.unready.Load(), nil }
func (n *fakeNode) Now() clustertime.Time      { return n.now }
func (n *fakeNode) Queues() []sqs.QueueCensus  { n.censuses.Add(1); return n.queues }
func (n *fakeNode) Topics() []sns.TopicCensus  { return n.topics }
func (n *fakeNode) JobCensus() []sns.JobCensus { return n.jobs }

func (n *fakeNode) Queue(key sqs.QueueKey) (sqs.QueueDescription, bool) {
	i, _ := strconv.Atoi(key.Name)
	return sqs.QueueDescription{QueueCensus: n.queues[i], CreatedAt: n.createdAt}, true
}

func (n *fakeNode) Topic(sns.TopicKey, sns.SubscriptionPlace, int) (sns.TopicCensus, sns.ListSubscriptionsResult, bool) {
	return n.topics[0], sns.ListSubscriptionsResult{}, true
}

func (n *fakeNode) minute(r *Recorder) {
	n.now = n.now.Add(Every)
	r.Sample()
}

// wantPast checks the recorded values of one queue metric, excluding the point for the current time.
func wantPast(t *testing.T, r *Recorder, queue int, metric string, want any, partial bool) {
	t.Helper()
	record, _ := r.Queue(sqs.QueueKey{Name: strconv.Itoa(queue)})
	var got []float64
	for _, p := range record.Points[:len(record.Points)-1] {
		got = append(got, p.Values[slices.Index(record.Metrics[:], metric)])
	}
	if fmt.Sprint(got) != fmt.Sprint(want) || record.Partial != partial {
		t.Errorf("%s of queue %d: got %v, partial %v; want %v, %v", metric, queue, got, record.Partial, want, partial)
	}
}

func TestEachMetricHasItsValue(t *testing.T) {
	n, r := newNode(1, 1)
	n.minute(r)
	q, topic := &n.queues[0], &n.topics[0]
	q.Visible, q.InFlight, q.OldestSentAt, q.Counters = 1, 2, n.now+57_000, sqs.Counters{Sent: 240, Received: 300, Deleted: 360, Moved: 420}
	topic.Counters = sns.Counters{Published: 240, Delivered: 240, Filtered: 360, Failed: 300}
	n.jobs = []sns.JobCensus{{Topic: topic.Topic, Jobs: 1, JobCounters: sns.JobCounters{Delivered: 60, Failed: 120}}}
	n.minute(r)
	ofQueue, _ := r.Queue(q.Queue)
	ofTopic, _ := r.Topic(topic.Topic)
	if got, want := fmt.Sprint(ofQueue.Points[1].Values, ofTopic.Points[1].Values), "[1 2 3 4 5 6 7] [1 0 0 4 5 6 7]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAgeIncludesPoison(t *testing.T) {
	n, r := newNode(1, 0)
	q := &n.queues[0]
	q.Visible, q.OldestSentAt, q.Poison.OldestSentAt = 2, n.now+50_000, n.now+10_000
	n.minute(r)
	wantPast(t, r, 0, "oldest_seconds", "[50]", false)
}

func TestRatesSurviveWrapsAndOutages(t *testing.T) {
	n, r := newNode(1, 0)
	n.queues[0].Sent = math.MaxUint32 - 100
	for minute := range 5 {
		n.unready.Store(minute == 2)
		n.queues[0].Sent += 60
		n.minute(r)
	}
	wantPast(t, r, 0, "sent_per_second", "[NaN 1 1 1]", false)
	n.queues[0].Incarnation, n.queues[0].Sent, n.createdAt = 2, 120, n.now+1
	n.minute(r)
	wantPast(t, r, 0, "sent_per_second", "[2]", false)
}

func TestThreeHoursAreKept(t *testing.T) {
	n, r := newNode(2, 0)
	var all []int
	for minute := range 400 {
		n.queues[0].Visible, n.queues[1].Visible, all = minute, max(0, 5-minute), append(all, minute)
		n.queues[0].Sent += 60
		n.minute(r)
	}
	wantPast(t, r, 0, "visible", all[400-180:], false)
	wantPast(t, r, 0, "sent_per_second", slices.Repeat([]int{1}, 180), false)
	wantPast(t, r, 1, "visible", make([]int, 180), false)
}

func TestBusiestQueuesAreKept(t *testing.T) {
	const weakest, newcomer = 7, MaxQueues
	n, r := newNode(MaxQueues+1, 0)
	for i := range MaxQueues {
		n.queues[i].Visible = 100
	}
	n.queues[weakest].Visible = 10
	n.minute(r)
	n.queues[newcomer].Sent = 12
	n.minute(r)
	wantPast(t, r, weakest, "visible", "[10 10]", false)
	wantPast(t, r, newcomer, "visible", "[]", true)
	n.queues[newcomer].Sent += 60
	n.minute(r)
	wantPast(t, r, weakest, "visible", "[]", true)
	wantPast(t, r, newcomer, "sent_per_second", "[1]", true)
	wantPast(t, r, 0, "visible", "[100 100 100]", false)
}

func TestIdleNodeIsReadOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, r := newNode(1000, 100)
		n.unready.Store(true)
		go r.Run(t.Context().Done())
		time.Sleep(time.Second)
		n.unready.Store(false)
		time.Sleep(time.Hour)
		if got := n.censuses.Load(); got != 60 {
			t.Errorf("got %d censuses in an hour", got)
		}
	})
}

// realQueues is a fakeNode whose queue statistics come from a real sqs.State.
type realQueues struct {
	fakeNode
	state *sqs.State
}

func (n *realQueues) Queues() []sqs.QueueCensus { return n.state.Census(n.now) }

// BenchmarkIdleMinute measures the cost of recording one minute of history on a node with 10,000 idle queues.
func BenchmarkIdleMinute(b *testing.B) {
	n := &realQueues{state: sqs.New()}
	for i := range 10_000 {
		create := sqs.CreateQueue{Queue: sqs.QueueKey{Account: "000000000000", Name: strconv.Itoa(i)}}
		if _, _, err := n.state.Apply(sqs.Moment{}, create); err != nil {
			b.Fatal(err)
		}
	}
	r := NewRecorder(n)
	for b.Loop() {
		r.Sample()
	}
}

func TestTotalsSurviveTheDeletionOfAQueue(t *testing.T) {
	n, r := newNode(3, 0)
	for i, account := range []string{"a", "a", "b"} {
		n.queues[i].Queue.Account = account
	}
	n.minute(r)
	for range 2 {
		for i := range n.queues {
			n.queues[i].Sent += 60
			n.queues[i].Visible = 5
		}
		n.minute(r)
		n.queues = n.queues[1:]
	}
	n.queues[0].Sent += 120
	n.now = n.now.Add(Every)
	for account, want := range map[string]string{
		"": "0@NaN 15@3 10@2 5@2 ", "a": "0@NaN 10@2 5@1 0@0 ", "b": "0@NaN 5@1 5@1 5@2 ", "c": "0@NaN 0@0 0@0 0@0 ",
	} {
		got := ""
		for _, p := range r.Total(account).Points {
			got += fmt.Sprintf("%v@%v ", p.Values[0], p.Values[gauges])
		}
		if got != want {
			t.Errorf("account %q: got visible@sent %q, want %q", account, got, want)
		}
	}
}

func TestTotalsOfManyQueuesShareACensus(t *testing.T) {
	n, r := newNode(20_000, 0)
	n.minute(r)
	n.now, n.queues[0].Sent = n.now.Add(20*time.Second), 20
	want := func(censuses int64, age time.Duration, sentPerSecond float64) {
		t.Helper()
		before, points := n.censuses.Load(), r.Total("").Points
		last := points[len(points)-1]
		if got := n.censuses.Load() - before; got != censuses || n.now.Sub(last.At) != age || last.Values[gauges] != sentPerSecond {
			t.Errorf("got %d censuses and %v at %v, want %d and a rate of %v from %v ago", got, last, n.now, censuses, sentPerSecond, age)
		}
	}
	want(1, 0, 1)
	n.now = n.now.Add(500 * time.Millisecond)
	want(0, 500*time.Millisecond, 1)

	// Cached totals must not be reused after a sample: their counters would appear to have wrapped around.
	n.queues[0].Sent = 80
	r.Sample()
	before := n.censuses.Load()
	if r.Total(""); n.censuses.Load() == before {
		t.Error("the totals from before a round were reused")
	}
	n.now, n.queues[0].Sent = n.now.Add(10*time.Second), 100
	want(1, 0, 2)
}
