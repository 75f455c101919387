package cluster

import (
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestCommitDelayLimit(t *testing.T) {
	for _, test := range []struct {
		name         string
		responded    int
		commit, want time.Duration
	}{
		{"a lone client", 1, time.Millisecond, 0},
		{"a light load", minGathered - 1, time.Millisecond, 0},
		{"many clients", minGathered, time.Millisecond, 750 * time.Microsecond},
		{"a disk that stalled", 64, time.Second, maxCommitDelay},
		{"a commit in no time", 64, 0, 0},
	} {
		var g commitDelay
		if got := g.begin(test.responded, 1, test.commit); got != test.want || g.holds(1) != (got > 0) {
			t.Errorf("%s: got %v and holds = %v, want %v", test.name, got, g.holds(1), test.want)
		}
	}
}

func TestCommitDelayBacksOffWhileItGainsNothing(t *testing.T) {
	const chances = 10 * (maxSkipped + 1)
	var g commitDelay // shared, so each load starts from the state that the previous one left
	for _, load := range []struct {
		name        string
		early, came int // commands that arrive before and during the delay, after 32 responses
		want        int // expected number of delays
	}{
		{"a steady flow", 32, 24, 10},
		{"all come back", 32, 32, chances},
		{"few come back", 0, 16, 10},
		{"most come back", 4, 28, chances},
	} {
		countWaits := func() (waits int) {
			for range chances {
				if g.begin(32, load.early, time.Millisecond) > 0 {
					waits++
				}
				g.end(load.early + load.came)
			}
			return waits
		}
		countWaits() // warm-up, so that the delay adapts to this load
		if got := countWaits(); got != load.want {
			t.Errorf("%s: got %d waits in %d chances, want %d", load.name, got, chances, load.want)
		}
	}
}

func TestGroupCommitWaitsForCallersThatSendAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const callers, rounds, commit, turnaround = 63, 20, time.Millisecond, 200 * time.Microsecond
		r := newFakeRaft(commit)
		c := newGroupCommitter(r.apply, fixedTime, noFanOut, func(int64) {})
		defer c.close()
		c.alone = true
		var all sync.WaitGroup
		for i := range uint64(callers) {
			all.Go(func() {
				random := rand.New(rand.NewPCG(1, i))
				for round := range rounds {
					time.Sleep(time.Duration(random.Int64N(int64(turnaround))))
					sent := time.Now()
					_, err := offer(t.Context(), c, 1, 10)
					// Skip the first rounds, before the clients are in step, and the last, when some have finished.
					if took := time.Since(sent); err != nil || round > 2 && round < rounds-2 && took > commit+turnaround {
						t.Errorf("round %d: got %v after %v, want an answer after one commit", round, err, took)
						return
					}
				}
			})
		}
		all.Wait()
		if got, most := len(r.entries), rounds+2; got > most {
			t.Errorf("got %d entries, want at most %d", got, most)
		}
	})
}

func TestGroupCommitEndsAWaitForCallersThatLeft(t *testing.T) {
	for _, test := range []struct {
		name  string
		size  int
		close bool
		held  time.Duration
	}{
		{"the commit delay ends", 10, false, maxCommitDelay},
		{"the entry is full", maxEntrySize, false, 0},
		{"the group committer closes", 10, true, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newGroupCommitter(newFakeRaft(time.Second).apply, fixedTime, noFanOut, func(int64) {})
			defer c.close()
			var all sync.WaitGroup
			for range maxEntriesInFlight + minGathered {
				all.Go(func() { _, _ = offer(t.Context(), c, 1, 10) })
				synctest.Wait()
			}
			all.Wait()
			sent := time.Now()
			all.Go(func() { _, _ = offer(t.Context(), c, 1, test.size) })
			if synctest.Wait(); test.close {
				c.close()
			}
			all.Wait()
			if got := time.Since(sent) - time.Second; got != test.held {
				t.Errorf("%s: the command was held for %v, want %v", test.name, got, test.held)
			}
		})
	}
}
