// Package testmachine runs the real state machine and long-poll queue without Raft, a disk or a
// network, so it works in the virtual time of testing/synctest. Test fixtures build on it.
package testmachine

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/line"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// tickInterval is the shortest time between two ticks.
const tickInterval = 100 * time.Millisecond

// Machine is the state of a bootstrapped cluster at the current state version.
type Machine struct {
	*raftfsm.Machine
	LongPolls *line.Line

	commitTime time.Duration
	applied    chan struct{}
	cancel     context.CancelFunc
	loops      sync.WaitGroup

	mu sync.Mutex // serializes log entries
}

// Start starts a machine with the given services, or with the built-in services if services is nil. Each receive and
// each call of Commit takes commitTime.
func Start(services *raftfsm.Registry, commitTime time.Duration) (*Machine, error) {
	m := &Machine{commitTime: commitTime, applied: make(chan struct{}, 1)}
	m.Machine = services.NewMachine(wal.NewBodies(), func(events []sqs.Event) { m.LongPolls.Notify(events) }).WithoutRecovery()
	m.LongPolls = line.New(m.Commit, m.View, Now, Elapsed)
	m.LongPolls.Holds = m.Holds

	settings := raftfsm.DefaultSettings()
	settings.ClusterID, settings.Version, settings.HandleKeys = "test", raftfsm.StateVersion, []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}
	formed, err := m.Execute(raftfsm.Form{ClusterID: settings.ClusterID, Settings: settings})
	if err := cmp.Or(err, formed.Err); err != nil {
		return nil, fmt.Errorf("bootstrap state machine: %w", err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	m.cancel = cancel
	m.loops.Go(func() { m.LongPolls.Run(ctx) })
	m.loops.Go(func() { m.tick(ctx) })
	return m, nil
}

// Close stops the machine's goroutines.
func (m *Machine) Close() {
	m.cancel()
	m.loops.Wait()
}

// Now returns the cluster time.
func Now() sqs.Time { return sqs.Time(Elapsed().Milliseconds()) }

// Elapsed returns the node's clock, which is the time since the Unix epoch.
func Elapsed() time.Duration {
	return time.Duration(time.Now().UnixNano()) //nolint:forbidigo // synctest's fake clock
}

// Commit applies a command after the commit time.
func (m *Machine) Commit(_ context.Context, c raftfsm.Command) (raftfsm.Outcome, error) {
	time.Sleep(m.commitTime)
	return m.Execute(c)
}

// Execute applies a command at once.
func (m *Machine) Execute(c raftfsm.Command, bodies ...[]byte) (raftfsm.Outcome, error) {
	command, err := m.Services().AppendCommand(nil, c, bodies)
	if err != nil {
		return raftfsm.Outcome{}, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	entry := raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, raftfsm.StateVersion, Now()), raftfsm.Origin{}, command)
	applied := m.Apply(&raft.Log{Index: m.AppliedIndex() + 1, Type: raft.LogCommand, Data: entry}).(*raftfsm.Applied)
	select {
	case m.applied <- struct{}{}:
	default:
	}
	return applied.Outcomes[0], nil
}

// tick applies a Tick command whenever timed work, such as message expiry, is due.
func (m *Machine) tick(ctx context.Context) {
	for ctxtime.Sleep(ctx, tickInterval) {
		var due <-chan time.Time
		if next, ever := m.NextTick(); ever {
			due = time.After(next.Sub(Now()))
		}
		select {
		case <-due:
			_, _ = m.Execute(raftfsm.Tick{}) // a tick cannot fail
		case <-m.applied:
		case <-ctx.Done():
		}
	}
}
