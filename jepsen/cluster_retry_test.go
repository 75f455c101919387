package jepsen_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// A retry policy with all four phases, and its delays.
var (
	fourPhases = object{
		"minDelayTarget": 1, "maxDelayTarget": 2, "backoffFunction": "linear",
		"numRetries": 5, "numNoDelayRetries": 1, "numMinDelayRetries": 1, "numMaxDelayRetries": 1,
	}
	fourPhaseDelays = []time.Duration{0, time.Second, time.Second, 2 * time.Second, 2 * time.Second}
)

// attempt is an HTTP delivery attempt as observed by the endpoint.
type attempt struct {
	began, ended time.Time
	accepted     bool
}

// attemptRecord is an endpoint that records attempts. A message's text is the number of times to fail it.
type attemptRecord struct {
	mu       sync.Mutex
	attempts map[string][]attempt // by message
}

func (r *attemptRecord) notified(w http.ResponseWriter, _ *http.Request, e envelope) {
	const work = 200 * time.Millisecond // response delay, so that kills happen while attempts are in progress
	failures, _ := strconv.Atoi(e.Message)
	r.mu.Lock()
	a := attempt{time.Now(), time.Now().Add(work), len(r.attempts[e.MessageID]) >= failures}
	r.attempts[e.MessageID] = append(r.attempts[e.MessageID], a)
	r.mu.Unlock()
	time.Sleep(work)
	if !a.accepted {
		w.WriteHeader(http.StatusInternalServerError)
	}
}

func (r *attemptRecord) all() map[string][]attempt {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.attempts)
}

// awaitNext waits until the nth delivery attempt of any message begins.
func (r *attemptRecord) awaitNext(t *testing.T, n int) {
	t.Helper()
	since := time.Now()
	awaitTrue(t, fmt.Sprint("attempt ", n), func() bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(r.all())), func(a []attempt) bool {
			return len(a) >= n && a[n-1].began.After(since)
		})
	})
}

// excuses lists the leader changes. Each one may cause an attempt that was in progress to be repeated once.
type excuses struct {
	kills     []time.Time
	reporting time.Duration // how long after its response an attempt still counts as in progress
	elections int           // number of elections not caused by a kill; their times are unknown
}

// explain reports whether a message's attempts respect the delays, apart from repeats that leader changes excuse.
func (e excuses) explain(attempts []attempt, delays []time.Duration) bool {
	if len(attempts) < 2 {
		return true
	}
	const rounding = 2 * time.Millisecond // rounding error of cluster time
	last, next := attempts[0], attempts[1]
	if !last.accepted && len(delays) > 0 && next.began.Sub(last.ended) >= delays[0]-rounding && e.explain(attempts[1:], delays[1:]) {
		return true
	}
	i := slices.IndexFunc(e.kills, func(kill time.Time) bool {
		return kill.After(last.began.Add(-e.reporting)) && kill.Before(last.ended.Add(e.reporting)) && kill.Before(next.began)
	})
	if i >= 0 {
		e.kills = e.kills[i+1:]
	} else if e.elections--; e.elections < 0 {
		return false
	}
	return e.explain(attempts[1:], delays)
}

func TestExcusesForAttempts(t *testing.T) {
	e := excuses{kills: []time.Time{time.Unix(100, 0)}, reporting: time.Second}
	for _, tt := range []struct {
		name    string
		seconds []int64
		want    bool
	}{
		{"on time", []int64{0, 11, 32}, true},
		{"early", []int64{0, 11, 31}, false},
		{"too many", []int64{0, 11, 32, 60}, false},
		{"repeated", []int64{99, 102, 113, 134}, true},
		{"repeated twice", []int64{99, 101, 102}, false},
		{"not open", []int64{95, 102}, false},
		{"begun anew", []int64{88, 99, 102, 113}, false},
	} {
		var attempts []attempt
		for _, s := range tt.seconds {
			attempts = append(attempts, attempt{began: time.Unix(s, 0), ended: time.Unix(s+1, 0)})
		}
		if got := e.explain(attempts, []time.Duration{10 * time.Second, 20 * time.Second}); got != tt.want {
			t.Errorf("%s: got %t, want %t", tt.name, got, tt.want)
		}
	}
}

// The leader is killed while messages are in every phase of their retry policy. According to the endpoint's own record
// no attempt may be early, and each message must be delivered or dead-lettered.
func TestClusterRetriesOutliveLeaders(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	kills := 2
	if testenv.Long() {
		kills = 50
	}
	const topics = 32 // one endpoint each; with a shared endpoint, the circuit breaker would hold back most messages
	record := &attemptRecord{attempts: map[string][]attempt{}}
	hook := startWebhook(t, record.notified)
	c := startTrio(t)
	b := caller{"http://cluster", &http.Client{Transport: c.balanced(), Timeout: time.Minute}}
	for i := range topics {
		hook.subscribe(t, b, fmt.Sprint("t", i), fmt.Sprint("/", i), fourPhases)
	}

	var published []string
	var publishing sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	publishing.Go(func() {
		failures := []string{"99", "5", "2"}
		for i := 0; ctx.Err() == nil; i++ {
			if id, err := publishText(b, fmt.Sprint("t", i%topics), failures[i%len(failures)]); err == nil {
				published = append(published, id)
			}
			time.Sleep(200 * time.Millisecond)
		}
	})
	e := excuses{reporting: tolerance(250*time.Millisecond, 10*time.Second)}
	firstTerm := c.status(c.leader()).Term
	for i := range kills {
		leader := c.leader()
		record.awaitNext(t, 1+(i+4)%(len(fourPhaseDelays)+1)) // cycle through the attempt numbers; the first kill waits until every phase has messages
		e.kills = append(e.kills, time.Now())
		c.kill(leader)
		c.restart(leader)
	}
	stop()
	publishing.Wait()

	dead := map[string]int{}
	awaitTrue(t, "the end of every message", func() bool {
		collectDeadLetters(t, b, dead)
		attempts := record.all()
		return !slices.ContainsFunc(published, func(id string) bool {
			return dead[id] == 0 && !slices.ContainsFunc(attempts[id], func(a attempt) bool { return a.accepted })
		})
	})
	if !testenv.Long() { // on a busy machine, elections also happen without a kill
		e.elections = max(0, int(c.status(c.leader()).Term-firstTerm)-kills)
	}
	posts, repeated, cutShort := 0, 0, 0
	for id, attempts := range record.all() {
		if !e.explain(attempts, fourPhaseDelays) || dead[id] > 1 {
			t.Errorf("%s: %d dead letters, attempts %v, with %+v", id, dead[id], attempts, e)
		}
		posts += len(attempts)
		if !(excuses{}).explain(attempts, fourPhaseDelays) {
			repeated++
		}
		if dead[id] > 0 && len(attempts) <= len(fourPhaseDelays) {
			cutShort++
		}
	}
	t.Logf("%d kills, %d messages, %d posts; %d messages with a repetition, %d dead letters, %d of them before their last retry",
		kills, len(published), posts, repeated, len(dead), cutShort)
}
