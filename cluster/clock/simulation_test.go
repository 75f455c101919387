package clock

import (
	"container/heap"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// clockSim simulates the clocks of a cluster and the pings between its nodes in virtual time, and compares the leaders'
// timestamps with real time.
type clockSim struct {
	t      *testing.T
	random *rand.Rand
	log    strings.Builder
	trip   time.Duration // maximum one-way network delay

	real   time.Duration // real time since epoch
	events simEvents
	nodes  []*simMachine
	leader *simMachine // nil if there is no leader
	term   uint64

	state      sqs.Time      // timestamp of the last applied entry
	lag        time.Duration // Clock.Lag as recorded by the last leader
	stampedAt  time.Duration // real time at which the last entry was stamped
	leaderless time.Duration // total time without a working leader
	quiet      bool          // if set, no new windows start
	windows    []simWindow
	early      time.Duration // largest amount by which a window ended early
	late       time.Duration // largest amount by which a window overran its promised bound
	steps      int           // number of forward jumps that outran real time by over a second
}

// entryEvery is the interval between simulated log entries.
const entryEvery = 50 * time.Millisecond

var simEpoch = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// simWindow is a timed interval, such as a visibility timeout.
type simWindow struct {
	length     time.Duration
	began      time.Duration // start of the window, in real time
	end        sqs.Time
	leaderless time.Duration // value of clockSim.leaderless when the window began
}

type simEvent struct {
	at  time.Duration
	run func()
}

type simEvents []simEvent

func (e simEvents) Len() int           { return len(e) }
func (e simEvents) Less(i, j int) bool { return e[i].at < e[j].at }
func (e simEvents) Swap(i, j int)      { e[i], e[j] = e[j], e[i] }
func (e *simEvents) Push(x any)        { *e = append(*e, x.(simEvent)) }
func (e *simEvents) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

// simClock is one of a machine's clocks. It can be set, run at the wrong rate, or stopped.
type simClock struct {
	sim  *clockSim
	base time.Duration
	from time.Duration // real time at which the clock read base
	ppm  int64         // rate error in parts per million; -1,000,000 stops the clock
}

func (c *simClock) read() time.Duration {
	return c.base + time.Duration(scale(int64(c.sim.real-c.from), c.ppm))
}

func (c *simClock) setRate(ppm int64) { c.base, c.from, c.ppm = c.read(), c.sim.real, ppm }

func (c *simClock) step(d time.Duration) { c.base += d }

const stopped = -1_000_000

// simMachine is a simulated node, which pings its peers while it runs.
type simMachine struct {
	sim     *clockSim
	name    string
	wall    simClock
	elapsed simClock
	clock   *Clock
	frozen  bool // the machine is suspended
	cut     bool // the machine is cut off from the network
	life    int  // incremented each time the process starts
}

func newClockSim(t *testing.T, seed uint64) *clockSim {
	t.Helper()
	s := &clockSim{t: t, random: rand.New(rand.NewPCG(seed, 5)), trip: 2 * time.Millisecond}
	for i := range 3 {
		m := &simMachine{sim: s, name: fmt.Sprint("n", i+1)}
		m.wall.sim, m.elapsed.sim = s, s
		m.elapsed.base = time.Duration(i+1) * 1000 * time.Hour
		s.nodes = append(s.nodes, m)
		m.start()
	}
	s.every(entryEvery, s.lead)
	return s
}

// start starts or restarts the node's process with a fresh Clock.
func (m *simMachine) start() {
	m.life++
	life := m.life
	m.clock = New(
		func() time.Time { return simEpoch.Add(m.wall.read()) },
		m.elapsed.read, 3, slog.New(slog.NewTextHandler(&m.sim.log, nil)))
	var beat func()
	beat = func() {
		if m.life != life {
			return
		}
		for _, peer := range m.sim.nodes {
			m.ping(peer)
		}
		if !m.frozen {
			m.clock.Now() // the real watchdog also reads the clock periodically
		}
		m.sim.after(250*time.Millisecond, beat)
	}
	m.sim.after(time.Duration(m.sim.random.Int64N(int64(250*time.Millisecond))), beat)
}

// ping requests a clock reading from peer.
func (m *simMachine) ping(peer *simMachine) {
	s := m.sim
	if peer == m || !m.reaches(peer) {
		return
	}
	sent, life := m.elapsed.read(), m.life
	there := time.Duration(s.random.Int64N(int64(s.trip)))
	back := time.Duration(s.random.Int64N(int64(s.trip)))
	s.after(there, func() {
		if !m.reaches(peer) {
			return
		}
		r := peer.clock.Reading()
		s.after(back, func() {
			if m.reaches(peer) && m.life == life {
				m.clock.Heard(peer.name, r, sent, m.elapsed.read())
			}
		})
	})
}

func (m *simMachine) reaches(peer *simMachine) bool {
	return !m.frozen && !peer.frozen && !m.cut && !peer.cut
}

func (s *clockSim) after(d time.Duration, run func()) {
	heap.Push(&s.events, simEvent{s.real + d, run})
}

func (s *clockSim) every(d time.Duration, run func()) {
	s.after(d, func() {
		run()
		s.every(d, run)
	})
}

// pass advances the simulation's real time by d, running the events that come due.
func (s *clockSim) pass(d time.Duration) {
	end := s.real + d
	for len(s.events) > 0 && s.events[0].at <= end {
		e := heap.Pop(&s.events).(simEvent)
		s.real = e.at
		e.run()
	}
	s.real = end
}

// elect makes m the leader after one leaderless second.
func (s *clockSim) elect(m *simMachine) {
	s.leader = nil
	s.pass(time.Second)
	s.promote(m)
}

// promote makes m the leader after it has pinged its peers.
func (s *clockSim) promote(m *simMachine) {
	for _, peer := range s.nodes {
		m.ping(peer)
	}
	s.pass(2 * s.trip)
	s.term++
	m.clock.Lead(s.state, s.lag, s.term)
	s.lag = m.clock.Lag()
	s.leader = m
}

// lead has the leader stamp one log entry, which may start a new window.
func (s *clockSim) lead() {
	m := s.leader
	if m == nil || m.frozen || m.cut {
		s.leaderless += entryEvery
		return
	}
	now := m.clock.Now()
	if now < s.state {
		s.t.Fatalf("real time %v: %s stamped %v less than the state has", s.real, m.name, s.state.Sub(now))
	}
	if s.state != 0 && now.Sub(s.state)-(s.real-s.stampedAt) > time.Second {
		s.steps++
	}
	s.state, s.stampedAt = now, s.real
	s.expire()
	if !s.quiet && s.random.IntN(4) == 0 {
		lengths := []time.Duration{time.Second, 5 * time.Second, 30 * time.Second, 5 * time.Minute}
		v := lengths[s.random.IntN(len(lengths))]
		s.windows = append(s.windows, simWindow{length: v, began: s.real, end: now.WindowEnd(v), leaderless: s.leaderless})
	}
}

// expire removes the windows that have ended, and records how early or late they were.
func (s *clockSim) expire() {
	kept := s.windows[:0]
	for _, w := range s.windows {
		if w.end > s.state {
			kept = append(kept, w)
			continue
		}
		took := s.real - w.began
		s.early = max(s.early, w.length-took+s.state.Sub(w.end)) // corrects for the gap between log entries
		promised := w.length + w.length/500 + time.Second + s.leaderless - w.leaderless
		s.late = max(s.late, took-promised)
	}
	s.windows = kept
}

// off returns how far cluster time is ahead of real time.
func (s *clockSim) off() time.Duration {
	return s.state.Sub(sqs.Time(simEpoch.Add(s.real).UnixMilli()))
}

// expect checks that no window ended early or later than promised, and that cluster time is within off of real time.
func (s *clockSim) expect(off time.Duration) {
	s.t.Helper()
	if s.early > 0 {
		s.t.Errorf("a window ended %v early", s.early)
	}
	if s.late > 0 {
		s.t.Errorf("a window was %v later than promised", s.late)
	}
	if got := s.off(); got < -off || got > off {
		s.t.Errorf("cluster time is %v off real time, want at most %v", got, off)
	}
	if s.steps > 0 {
		s.t.Errorf("cluster time jumped %d times", s.steps)
	}
}
