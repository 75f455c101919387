package sns_test

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"holdfast.internal/sns"
)

// modelJob is a pending delivery in the reference model, which keeps all of them in one slice.
type modelJob struct {
	to           byte
	number, body uint64
	attempts     uint32
	from, until  sns.Time // earliest and latest allowed due time
}

// jobPlayer applies random commands to a State, to a twin that is periodically restored from a snapshot, and to the
// reference model.
type jobPlayer struct {
	*rand.Rand
	t       *testing.T
	states  [2]*sns.State
	outlets [2]queues
	now     sns.Time

	subscribed         []byte
	minted             byte
	jobs               []modelJob
	lastJob, published uint64
	dead               []string
}

const modelLimit = 300 // pending deliveries per subscription; exceeds one page

var modelDelays = []time.Duration{0, 2 * time.Second, 9 * time.Second}

func modelKey(id byte) sns.SubscriptionKey {
	return sns.SubscriptionKey{Topic: key("t"), ID: sns.SubscriptionID{id}}
}

func newJobPlayer(t *testing.T, seed uint64) *jobPlayer {
	t.Helper()
	g := &jobPlayer{Rand: rand.New(rand.NewPCG(seed, 0)), t: t, states: [2]*sns.State{sns.New(), sns.New()}, now: start}
	g.do(sns.CreateTopic{Topic: key("t")})
	g.subscribe()
	g.subscribe()
	return g
}

func TestJobModel(t *testing.T) {
	for seed := range uint64(3) {
		g := newJobPlayer(t, seed)
		for round := range 40 {
			frozen := g.states[0].Freeze()
			before := frozen.AppendTo(nil)
			for range 100 {
				g.step(round%20 < 8)
			}
			if !bytes.Equal(before, frozen.AppendTo(nil)) {
				t.Fatal("a frozen state has changed")
			}
			g.compare()
			g.renewTwin()
		}
	}
}

func (g *jobPlayer) do(c sns.Command) (result sns.Result) {
	for i, s := range g.states {
		s.SetJobLimits(sns.MaxJobs, modelLimit)
		s.SetSteps(50)
		var refusal *sns.Error
		if result, _, refusal = s.Apply(sns.Moment{Now: g.now, Version: 2, Outlet: &g.outlets[i]}, c); refusal != nil {
			g.t.Fatalf("%+v: %v", c, refusal)
		}
	}
	return result
}

func (g *jobPlayer) step(filling bool) {
	g.now += sns.Time(g.IntN(50))
	switch n := g.IntN(1000); {
	case n == 0:
		gone := g.subscribed[0]
		g.do(sns.Unsubscribe{Topic: key("t"), Subscription: modelKey(gone).ID})
		g.subscribed, g.jobs = g.subscribed[1:], slices.DeleteFunc(g.jobs, func(j modelJob) bool { return j.to == gone })
		g.subscribe()
	case n < 10:
		g.retryAll(g.subscribed[1])
	case len(g.jobs) == 0 || filling && n < 700:
		g.publish()
	default:
		g.report(g.IntN(1 + g.IntN(len(g.jobs))))
	}
}

func (g *jobPlayer) subscribe() {
	g.minted++
	g.do(sns.Subscribe{
		Topic: key("t"), Subscription: modelKey(g.minted).ID, Token: sns.Token{g.minted}, Protocol: sns.HTTP, Endpoint: fmt.Sprint("http://h/", g.minted),
		Attributes: []sns.Attribute{
			{Name: sns.DeliveryPolicy, Value: `{"healthyRetryPolicy":{"minDelayTarget":2,"maxDelayTarget":9,"numRetries":3,"numNoDelayRetries":1}}`},
			{Name: sns.RedrivePolicy, Value: `{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:000000000000:d"}`},
		},
	})
	g.do(sns.ConfirmSubscription{Token: sns.Token{g.minted}})
	g.lastJob++
	g.subscribed = append(g.subscribed, g.minted)
}

func (g *jobPlayer) publish() {
	g.do(sns.PublishBatch{Topic: key("t"), Entries: []sns.PublishEntry{{Content: sns.AppendMessage(nil, &sns.Message{})}}})
	g.published++
	var counts [256]int
	for _, j := range g.jobs {
		counts[j.to]++
	}
	for _, to := range g.subscribed {
		if counts[to] == modelLimit {
			g.dead = append(g.dead, fmt.Sprint(to, g.published))
			continue
		}
		g.lastJob++
		g.jobs = append(g.jobs, modelJob{to: to, number: g.lastJob, body: g.published, from: g.now, until: g.now})
	}
}

func (g *jobPlayer) retryAll(to byte) {
	for c := (sns.RetryJobs{Subscription: modelKey(to)}); ; {
		if c.After = g.do(c).(sns.RetryJobsResult).Next; c.After == 0 {
			break
		}
	}
	for i, j := range g.jobs {
		if j.to == to {
			g.jobs[i].from, g.jobs[i].until = min(j.from, g.now), min(j.until, g.now)
		}
	}
}

// report sends a duplicated attempt report for pending delivery i, sometimes for its previous attempt.
func (g *jobPlayer) report(i int) {
	j := &g.jobs[i]
	r := sns.Report{Subscription: modelKey(j.to), Job: j.number, Attempt: j.attempts, Verdict: sns.Retryable}
	if g.IntN(2) == 0 {
		r.Verdict = sns.Verdict(1 + g.IntN(4))
	}
	if g.IntN(5) == 0 && r.Attempt > 0 {
		r.Attempt--
	}
	g.do(sns.ReportAttempts{Reports: []sns.Report{r, r}})
	switch {
	case r.Verdict == sns.Succeeded:
		g.jobs = slices.Delete(g.jobs, i, i+1)
	case r.Attempt != j.attempts:
	case r.Verdict == sns.Retryable && int(j.attempts) < len(modelDelays):
		delay := modelDelays[j.attempts]
		j.attempts, j.from, j.until = j.attempts+1, g.now.Add(delay), g.now.WindowEnd(delay*6/5)
	default:
		g.dead = append(g.dead, fmt.Sprint(j.to, j.body))
		g.jobs = slices.Delete(g.jobs, i, i+1)
	}
}

func (g *jobPlayer) compare() {
	for i, s := range g.states {
		var listed []sns.ListedJob
		for page := (sns.JobPage{More: true}); page.More; listed = append(listed, page.Jobs...) {
			page = s.Jobs(g.now, sns.JobQuery{After: page.Next, Limit: 1 + g.IntN(100)}, nil)
		}
		slices.SortFunc(listed, func(a, b sns.ListedJob) int { return cmp.Compare(a.Number, b.Number) })
		if s.JobCount() != len(g.jobs) || !slices.EqualFunc(listed, g.jobs, func(l sns.ListedJob, j modelJob) bool {
			return l.Subscription == modelKey(j.to) && l.Number == j.number && l.Body == j.body && l.Attempts == j.attempts &&
				j.from <= l.DueAt && l.DueAt <= j.until
		}) {
			g.t.Fatalf("state %d: got %d jobs %v, want %v", i, s.JobCount(), listed, g.jobs)
		}
		if !slices.EqualFunc(g.outlets[i].copies, g.dead, func(c sns.Copy, want string) bool { return fmt.Sprint(c.Subscription[0], c.Body) == want }) {
			g.t.Fatalf("state %d: got dead letters %v, want %q", i, g.outlets[i].copies, g.dead)
		}
		g.outlets[i].copies = nil
		g.compareDueOrder(s, listed)
		g.compareBodies(s)
	}
	g.dead = nil
}

func (g *jobPlayer) compareDueOrder(s *sns.State, listed []sns.ListedJob) {
	slices.SortStableFunc(listed, func(a, b sns.ListedJob) int {
		return cmp.Or(a.Subscription.Compare(b.Subscription), cmp.Compare(a.DueAt, b.DueAt))
	})
	var order []uint64
	for _, id := range g.subscribed {
		for number := range s.Outbox(modelKey(id)).ByDue {
			order = append(order, number)
		}
	}
	if !slices.EqualFunc(order, listed, func(number uint64, l sns.ListedJob) bool { return number == l.Number }) {
		g.t.Fatalf("got the due order %v, want that of %v", order, listed)
	}
}

func (g *jobPlayer) compareBodies(s *sns.State) {
	var got, want []uint64
	for first, count := range s.Freeze().Bodies() {
		for i := range count {
			got = append(got, first+i)
		}
	}
	for _, j := range g.jobs {
		want = append(want, j.body)
	}
	if want = slices.Compact(want); !slices.Equal(got, want) {
		g.t.Fatalf("got live bodies %v, want %v", got, want)
	}
}

func (g *jobPlayer) renewTwin() {
	encoded := g.states[0].Freeze().AppendTo(nil)
	if !bytes.Equal(encoded, g.states[1].Freeze().AppendTo(nil)) {
		g.t.Fatal("the twin has another encoding")
	}
	var err error
	if g.states[1], err = sns.Thaw(encoded, 0); err != nil {
		g.t.Fatal(err)
	}
}
