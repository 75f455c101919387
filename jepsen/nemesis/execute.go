package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
)

// ErrNotRefused means that a node kept serving with its data missing, with a stale data directory, or after a failed
// fsync.
var ErrNotRefused = errors.New("a node is serving although it must refuse to start")

// errMissed means that a fault had no effect because it found nothing to act on.
var errMissed = errors.New("no effect")

// Event marks the start or the end of a fault. By the end event, the fault has been fully lifted.
type Event struct {
	Fault  string
	Nodes  []string
	Detail string // role of the targets; the end event adds what was done and observed
	End    bool
	Outage bool // the whole cluster may be unavailable during the fault
	Missed bool // end event only: the fault had no effect or was interrupted
}

// injection is the state of a fault that is in progress.
type injection struct {
	*Cluster
	step    Step
	random  *rand.Rand
	targets []*fault.Node
	target  *fault.Node // same as targets[0]
	undo    stack
	event   Event
}

// Execute injects the step's fault, holds it, heals it, and waits until all nodes serve. The caller is responsible for
// honoring s.At and s.Rest. If ctx is done, the fault is lifted immediately, and nodes may stay down until Heal.
func (c *Cluster) Execute(ctx context.Context, s Step) error {
	if err := c.execute(ctx, s); err != nil {
		return fmt.Errorf("fault %s: %w", s.Fault, err)
	}
	return nil
}

func (c *Cluster) execute(ctx context.Context, s Step) error {
	f, err := s.fault()
	if err != nil {
		return err
	}
	for _, need := range f.needs {
		if err := need.allows(c.options); err != nil {
			return err
		}
	}
	if err := c.Heal(ctx); err != nil {
		return err
	}
	in := &injection{Cluster: c, step: s, random: rand.New(rand.NewPCG(s.Seed, 0))}
	in.event = Event{Fault: f.Name, Detail: string(s.Role), Outage: f.outage}
	if err := in.aim(ctx); err != nil {
		return err
	}
	in.tell()
	err = in.play(ctx, f)
	in.event.End = true
	in.tell()
	if err != nil {
		return err
	}
	return c.Heal(ctx)
}

// play injects the fault, undoes it and runs the repairs.
func (in *injection) play(ctx context.Context, f Fault) error {
	err := f.inject(in, ctx)
	in.event.Missed = err != nil
	if errors.Is(err, errMissed) || errors.Is(err, os.ErrProcessDone) { // an exited process was already reported to OnExit
		in.note("%v", err)
		err = nil
	}
	if err := errors.Join(cmp.Or(ctx.Err(), err), in.undo.unwind()); err != nil {
		return err
	}
	return in.repair(ctx)
}

// aim selects as targets the nodes that currently have the step's role.
func (in *injection) aim(ctx context.Context) error {
	if in.step.Role == Standby { // the injector starts it
		in.event.Nodes = []string{spareName}
		return nil
	}
	leader, err := in.leader(ctx)
	if err != nil {
		return err
	}
	follower := pick(in.random, in.Others(leader)...)
	in.targets = map[Role][]*fault.Node{Leader: {leader}, Follower: {follower}, Majority: {leader, follower}, All: in.Nodes()}[in.step.Role]
	in.target = in.targets[0]
	for _, n := range in.targets {
		in.event.Nodes = append(in.event.Nodes, in.Name(n))
	}
	return nil
}

func (in *injection) tell() {
	if in.options.OnFault != nil {
		in.options.OnFault(in.event)
	}
}

// note appends a remark to the event's Detail.
func (in *injection) note(format string, arguments ...any) {
	in.event.Detail += "; " + fmt.Sprintf(format, arguments...)
}

// hold waits for the step's Hold duration, and then notes which targets exited with an error.
func (in *injection) hold(ctx context.Context) error {
	if !ctxtime.Sleep(ctx, in.step.Hold) {
		return ctx.Err()
	}
	for _, n := range in.targets {
		if !n.Running() {
			if code, _ := n.Wait(ctx); code > 0 {
				in.note("%s exited with code %d", in.Name(n), code)
			}
		}
	}
	return nil
}

// alternate calls set with true and false alternately, at random intervals, for the step's Hold duration.
func (in *injection) alternate(ctx context.Context, shortest, longest time.Duration, set func(bool) error) error {
	for on, end := true, time.Now().Add(in.step.Hold); time.Now().Before(end); on = !on {
		if err := set(on); err != nil {
			return err
		}
		if !ctxtime.Sleep(ctx, min(between(in.random, shortest, longest), time.Until(end))) {
			return ctx.Err()
		}
	}
	return nil
}

// each calls f concurrently for every item and joins the errors.
func each[T any](items []T, f func(T) error) error {
	errs := make([]error, len(items))
	var calls sync.WaitGroup
	for i, item := range items {
		calls.Go(func() { errs[i] = f(item) })
	}
	calls.Wait()
	return errors.Join(errs...)
}

// await polls holds until it returns true or ctx is done.
func await(ctx context.Context, holds func() bool) error {
	for !holds() {
		if !ctxtime.Sleep(ctx, poll) {
			return ctx.Err()
		}
	}
	return nil
}
