package clock

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sqs"
)

// switchLeaders makes each node the leader in turn, for the given number of rounds.
func (s *clockSim) switchLeaders(times int) {
	for range times {
		for _, m := range s.nodes {
			s.elect(m)
			s.pass(10 * time.Second)
		}
	}
}

func TestClusterTimeGoesOnFromLeaderToLeader(t *testing.T) {
	s := newClockSim(t, 1)
	s.switchLeaders(40)
	s.expect(50 * time.Millisecond)
}

// Cluster time is unaffected when one node's wall clock jumps by an hour.
func TestClusterTimeWithOneWrongWall(t *testing.T) {
	for i := range 3 {
		for _, step := range []time.Duration{time.Hour, -time.Hour} {
			t.Run(fmt.Sprintf("n%d by %v", i+1, step), func(t *testing.T) {
				s := newClockSim(t, 2)
				s.elect(s.nodes[0])
				s.pass(time.Minute)
				s.nodes[i].wall.step(step)
				s.pass(time.Minute)
				s.switchLeaders(5)
				s.nodes[i].wall.step(-step)
				s.switchLeaders(2)
				s.expect(300 * time.Millisecond)
			})
		}
	}
}

// With one wall clock wrong and another node down, cluster time slowly follows the earlier of the two remaining wall
// clocks.
func TestClusterTimeWithOneWrongWallAndOneNodeDown(t *testing.T) {
	for _, step := range []time.Duration{time.Hour, -time.Hour} {
		t.Run(step.String(), func(t *testing.T) {
			s := newClockSim(t, 3)
			s.elect(s.nodes[0])
			s.pass(time.Minute)
			s.nodes[2].cut = true
			s.nodes[1].wall.step(step)
			s.pass(10 * time.Minute)
			s.elect(s.nodes[1])
			s.pass(10 * time.Minute)
			s.expect(20 * time.Minute * maxRate / 1_000_000 * 11 / 10)
			if s.off() > 10*time.Millisecond {
				t.Errorf("cluster time is %v ahead of the lower wall", s.off())
			}
		})
	}
}

// Both clocks of one node run at the wrong rate, and that node is sometimes the leader. The other nodes need two
// measurement periods (paceSpan) to confirm the drift.
func TestClusterTimeWithOneWrongRate(t *testing.T) {
	for i := range 3 {
		for _, ppm := range []int64{100_000, -100_000} {
			t.Run(fmt.Sprintf("n%d by %d ppm", i+1, ppm), func(t *testing.T) {
				s := newClockSim(t, 4)
				s.elect(s.nodes[0])
				s.pass(time.Minute)
				s.nodes[i].wall.setRate(ppm)
				s.nodes[i].elapsed.setRate(ppm)
				s.pass(time.Minute)
				before := s.off()
				s.windows, s.early, s.late = nil, 0, 0
				s.switchLeaders(3)
				if before < -1500*time.Millisecond || before > time.Second {
					t.Errorf("cluster time ran %v ahead until the fault was found", before)
				}
				s.expect(1500 * time.Millisecond)
			})
		}
	}
}

// The leader's machine is suspended, and becomes leader again on resuming. The test covers clocks that count the
// suspended time and clocks that do not.
func TestClusterTimeAfterAPausedMachine(t *testing.T) {
	for _, counts := range []bool{true, false} {
		t.Run(fmt.Sprintf("its clocks count: %t", counts), func(t *testing.T) {
			s := newClockSim(t, 5)
			for range 5 {
				for i, m := range s.nodes {
					s.elect(m)
					s.pass(5 * time.Second)
					m.frozen = true
					if !counts {
						m.wall.setRate(stopped)
						m.elapsed.setRate(stopped)
					}
					s.elect(s.nodes[(i+1)%3])
					s.pass(time.Minute)
					m.frozen = false
					m.wall.setRate(0)
					m.elapsed.setRate(0)
					s.elect(m) // re-elected immediately after resuming
					s.pass(5 * time.Second)
					m.wall.step(s.real - m.wall.read()) // NTP corrects the wall clock
				}
			}
			s.expect(50 * time.Millisecond)
		})
	}
}

// A former leader that was isolated for a while must not impose its time on the cluster.
func TestClusterTimeAfterAnIsolatedLeader(t *testing.T) {
	s := newClockSim(t, 6)
	s.elect(s.nodes[0])
	s.pass(time.Minute)
	isolated := s.nodes[0]
	isolated.cut = true
	isolated.wall.step(time.Hour)
	s.elect(s.nodes[1])
	s.pass(time.Minute)
	if ahead := isolated.clock.Now().Sub(s.state); ahead > 50*time.Millisecond || ahead < -50*time.Millisecond {
		t.Errorf("the isolated leader is %v ahead", ahead)
	}
	for _, m := range s.nodes[1:] {
		m.wall.step(-time.Minute) // slows cluster time while the former leader is isolated
	}
	s.pass(20 * time.Minute)
	isolated.cut, s.nodes[1].cut = false, true
	s.promote(isolated) // becomes leader without having caught up with its peers
	s.pass(time.Minute)
	s.expect(time.Second)
}

// All machines and their clocks freeze for ten minutes, and the wall clocks are then corrected. Cluster time steps
// forward once, after the wall clocks have agreed for ten seconds. Timeouts that start before the step unavoidably
// expire early.
func TestClusterTimeStepsAfterAllMachinesPaused(t *testing.T) {
	s := newClockSim(t, 7)
	s.elect(s.nodes[0])
	s.pass(time.Minute)
	for _, m := range s.nodes {
		m.frozen = true
		m.wall.setRate(stopped)
		m.elapsed.setRate(stopped)
	}
	s.pass(10 * time.Minute)
	for _, m := range s.nodes {
		m.frozen = false
		m.wall.setRate(0)
		m.elapsed.setRate(0)
	}
	s.quiet = true
	s.nodes[1].wall.step(10 * time.Minute)
	s.pass(time.Minute)
	if s.steps != 0 {
		t.Fatalf("stepped to the wall of one node of three")
	}
	s.nodes[1].cut = true
	s.pass(wallFresh)
	s.nodes[2].wall.step(10 * time.Minute)
	s.pass(time.Minute)
	if s.steps != 0 {
		t.Fatalf("stepped to what two nodes have said, one of them long ago")
	}
	s.nodes[1].cut = false
	s.pass(9 * time.Second)
	if s.steps != 0 {
		t.Fatalf("stepped before the walls had agreed for ten seconds")
	}
	s.pass(3 * time.Second)
	if s.steps != 1 || !strings.Contains(s.log.String(), "stepped forward") {
		t.Fatalf("%d steps, want one that is logged", s.steps)
	}
	s.quiet = false
	s.switchLeaders(2)
	s.steps--
	s.late = 0 // late expiries are excused, because all machines were frozen
	s.expect(100 * time.Millisecond)
}

// When a majority of the wall clocks is set back, cluster time slows down instead of stepping back.
func TestClusterTimeNeverStepsBack(t *testing.T) {
	s := newClockSim(t, 8)
	s.elect(s.nodes[0])
	s.pass(time.Minute)
	for _, m := range s.nodes {
		m.wall.step(-time.Hour)
	}
	s.switchLeaders(20)
	s.expect(1500 * time.Millisecond)
}

// All nodes restart at once, and one of the wall clocks is then wrong.
func TestClusterTimeAtAColdStart(t *testing.T) {
	for i := testenv.Size(t, 2, 0, 0); i < 3; i++ { // the last node becomes the leader
		for _, step := range []time.Duration{2 * time.Hour, -2 * time.Hour} {
			t.Run(fmt.Sprintf("n%d by %v", i+1, step), func(t *testing.T) {
				s := newClockSim(t, 9)
				s.elect(s.nodes[0])
				s.pass(time.Minute)
				s.leader = nil
				s.pass(90 * time.Minute)
				for _, m := range s.nodes {
					m.start()
				}
				s.nodes[i].wall.step(step)
				s.pass(time.Second)
				s.elect(s.nodes[2])
				s.steps = 0
				s.late = 0 // ignore timeouts that came due during the downtime
				s.switchLeaders(2)
				s.steps = max(0, s.steps-1) // allow one forward step, which covers the downtime
				s.expect(100 * time.Millisecond)
				if !strings.Contains(s.log.String(), "jumped forward after a full restart") {
					t.Errorf("not logged: %s", s.log.String())
				}
			})
		}
	}
}

// All nodes restart repeatedly, on a slow network. Each leader change loses the latency of one response, which must not
// make any timeout expire early.
func TestClusterTimeOverManyColdStarts(t *testing.T) {
	s := newClockSim(t, 13)
	s.trip = 100 * time.Millisecond
	s.elect(s.nodes[0])
	for range 50 {
		s.restartAll()
	}
	s.steps = 0
	s.expect(time.Second)
}

// restartAll changes the leader, restarts all nodes, and elects a new leader.
func (s *clockSim) restartAll() {
	s.pass(time.Duration(s.random.Int64N(int64(20 * time.Second))))
	s.elect(s.nodes[s.random.IntN(3)])
	s.pass(time.Duration(s.random.Int64N(int64(5 * time.Second))))
	s.leader = nil
	for _, m := range s.nodes {
		m.start()
	}
	s.pass(time.Duration(s.random.Int64N(int64(3 * time.Second))))
	s.elect(s.nodes[s.random.IntN(3)])
	s.pass(time.Second)
}

// After a full restart, the first leader (whose wall clock is an hour off) polls its peers until one reports the time.
// The polling has a time limit, and is cut short if the node already has an estimate from an earlier leader.
func TestFirstLeaderConsultsTheOthers(t *testing.T) {
	for _, test := range []struct {
		name   string
		hears  int // number of the poll that gets a response; 0 means none does
		leader bool
		asks   int // minimum number of polls
		took   time.Duration
		ahead  time.Duration
	}{
		{name: "at once", hears: 1, asks: 1},
		{name: "after some time", hears: 5, asks: 5, took: 4 * consultEvery},
		{name: "never", asks: 10, took: consultFor, ahead: time.Hour},
		{name: "it goes on from a leader", leader: true, asks: 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				elapsed := func() time.Duration { return time.Since(began) }
				c := New(func() time.Time { return time.Now().Add(time.Hour) }, elapsed, 3, slog.New(slog.DiscardHandler))
				hear := func(leads bool) {
					r := Reading{Wall: time.Now().UnixNano(), Elapsed: int64(elapsed()), Leads: leads}
					if leads {
						r.Estimate = r.Wall
					}
					c.Heard("n2", r, elapsed(), elapsed())
				}
				if test.leader {
					hear(true)
					time.Sleep(time.Minute)
				}
				asks, before := 0, time.Now()
				c.Consult(t.Context(), func(context.Context) {
					if asks++; asks == test.hears {
						hear(false)
					}
				})
				took := time.Since(before)
				c.Lead(0, 0, 1)
				ahead := c.Now().Sub(sqs.Time(time.Now().UnixMilli()))
				if asks < test.asks || took < test.took || took > test.took+consultEvery || ahead != test.ahead {
					t.Errorf("after %d probes and %v cluster time is %v ahead, want %d, %v, %v", asks, took, ahead, test.asks, test.took, test.ahead)
				}
			})
		})
	}
}

// If one process survives a restart of the others, its estimate of cluster time overrides all wall clocks.
func TestClusterTimeWithOneProcessThatLivesOn(t *testing.T) {
	for lives := range 3 {
		t.Run(fmt.Sprint("n", lives+1), func(t *testing.T) {
			s := newClockSim(t, 10)
			s.elect(s.nodes[0])
			s.pass(time.Minute)
			s.leader = nil
			s.pass(10 * time.Second)
			for i, m := range s.nodes {
				m.wall.step(-time.Hour)
				if i != lives {
					m.start()
				}
			}
			s.elect(s.nodes[(lives+1)%3])
			s.pass(time.Minute)
			s.expect(100 * time.Millisecond)
			if strings.Contains(s.log.String(), "full restart") {
				t.Errorf("took it for a cold start: %s", s.log.String())
			}
		})
	}
}

// Clock readings from a deposed leader are ignored.
func TestClockFollowsTheLatestTermOnly(t *testing.T) {
	s := newClockSim(t, 11)
	c := s.nodes[0].clock
	say := func(term uint64, leads bool, ahead time.Duration) time.Duration {
		now := s.nodes[0].elapsed.read()
		c.Heard("n2", Reading{Wall: 1, Estimate: int64(time.Hour + ahead), Term: term, Leads: leads}, now, now)
		return time.Duration(c.Reading().Estimate) - time.Hour
	}
	if got := say(5, false, time.Minute); got != -time.Hour {
		t.Errorf("a follower was followed: %v", got)
	}
	if got := say(5, true, 0); got != 0 {
		t.Errorf("got %v after the first leader", got)
	}
	if got := say(4, true, time.Minute); got != 0 {
		t.Errorf("got %v after a leader of an earlier term", got)
	}
	if got := say(6, true, -time.Second); got != -time.Second {
		t.Errorf("got %v after a leader of a later term", got)
	}
	c.Lead(0, 0, 7)
	if got := say(7, true, time.Minute); got > 0 {
		t.Errorf("got %v after another leader of its own term", got)
	}
	if got := say(8, true, 0); got != 0 || c.Reading().Leads {
		t.Errorf("got %v after a leader of a later term than its own", got)
	}
}

// Slow responses do not shift a node's existing estimate of cluster time in either direction.
func TestClusterTimeOverSlowConnections(t *testing.T) {
	s := newClockSim(t, 12)
	s.elect(s.nodes[0])
	s.pass(time.Minute)
	s.trip = time.Second
	s.pass(time.Minute)
	for range 20 {
		s.nodes[2].start() // a restarted node has no estimate, so it must accept a delayed one
		s.pass(time.Second)
		if late := s.state.Sub(s.nodes[1].clock.Now()); late < -entryEvery || late > 10*time.Millisecond {
			t.Errorf("n2 is %v late", late)
		}
		if late := s.state.Sub(s.nodes[2].clock.Now()); late < -entryEvery || late > s.trip {
			t.Errorf("n3 is %v late", late)
		}
	}
	for range 600 {
		s.pass(time.Second)
		for _, m := range s.nodes {
			if m.clock.pace != 0 {
				t.Fatalf("%s takes slow connections for a wrong pace, %d ppm", m.name, m.clock.pace)
			}
		}
	}
	s.trip = 2 * time.Millisecond
	s.switchLeaders(2)
	s.expect(100 * time.Millisecond)
}

// The test mixes all kinds of faults, but injects them into one node at a time.
func TestClusterTimeUnderRandomFaults(t *testing.T) {
	seeds := testenv.Size[uint64](t, 3, 12, 12)
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := newClockSim(t, seed)
			s.elect(s.nodes[s.random.IntN(3)])
			s.pass(time.Minute)
			for range 20 {
				m := s.nodes[s.random.IntN(3)]
				heal := s.fault(m)
				s.pass(time.Duration(s.random.Int64N(int64(40 * time.Second))))
				if s.leader == nil || s.leader.frozen || s.leader.cut || s.random.IntN(2) == 0 {
					s.elect(s.nodes[(s.random.IntN(2)+1+s.index(m))%3])
				}
				s.pass(time.Duration(s.random.Int64N(int64(40 * time.Second))))
				heal()
				if s.random.IntN(2) == 0 {
					s.elect(m)
				}
				s.pass(time.Duration(s.random.Int64N(int64(20 * time.Second))))
			}
			s.expect(2 * time.Second)
		})
	}
}

func (s *clockSim) index(m *simMachine) int {
	for i := range s.nodes {
		if s.nodes[i] == m {
			return i
		}
	}
	return -1
}

// fault injects a random fault into m, and returns a function that removes the fault.
func (s *clockSim) fault(m *simMachine) (heal func()) {
	switch s.random.IntN(5) {
	case 0:
		step := time.Duration(s.random.Int64N(int64(2*time.Hour))) - time.Hour
		m.wall.step(step)
		return func() { m.wall.step(-step) }
	case 1:
		m.cut = true
		return func() { m.cut = false }
	case 2:
		m.frozen = true
		return func() { m.frozen = false }
	case 3:
		m.frozen = true
		m.elapsed.setRate(stopped)
		return func() {
			m.frozen = false
			m.elapsed.setRate(0)
		}
	}
	if s.leader == m {
		s.leader = nil
	}
	m.start()
	return func() {}
}
