package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
)

// ErrNoCommit reports that a healthy majority did not commit a write while the other nodes were down.
var ErrNoCommit = errors.New("a healthy majority did not commit")

const (
	commitBound    = 30 * time.Second // includes restarts, an election and a snapshot install
	attemptTimeout = 5 * time.Second
)

// thenQuorum returns an injector that runs inject, heals only the target and one peer, and requires that majority to
// commit a write.
func thenQuorum(inject injector) injector {
	return func(in *injection, ctx context.Context) error {
		if err := inject(in, ctx); err != nil {
			return err
		}
		partner, down := in.shuffledPeers()
		if err := in.healAllBut(down); err != nil {
			return err
		}
		return in.expectCommit(ctx, partner)
	}
}

// healAllBut kills the node down and undoes the fault.
func (in *injection) healAllBut(down *fault.Node) error {
	in.note("%s stays down", in.Name(down))
	return errors.Join(down.Kill(), in.undo.unwind())
}

func (in *injection) shuffledPeers() (first, second *fault.Node) {
	peers, i := in.Others(in.target), in.random.IntN(2)
	return peers[i], peers[1-i]
}

// expectCommit starts the target and a partner, which must commit a write without any other node.
// The workloads then run on that majority for a while.
func (in *injection) expectCommit(ctx context.Context, partner *fault.Node) error {
	began, b := time.Now(), in.newBallast(in.target)
	err := awaitCommit(ctx, func(attempt context.Context) error {
		if err := launch(ctx, in.target, partner); err != nil { // uses ctx, so that the attempt's timeout does not abort a slow start
			return err
		}
		return b.commit(attempt)
	})
	if err != nil {
		return fmt.Errorf("through %s: %w", in.Name(in.target), err)
	}
	in.note("committed after %v", time.Since(began).Round(100*time.Millisecond))
	ctxtime.Sleep(ctx, in.step.Hold/2)
	return ctx.Err()
}

// awaitCommit retries a write until it succeeds. Each attempt counts toward commitBound for at most attemptTimeout, so
// that a stall of the harness is not blamed on the cluster.
func awaitCommit(ctx context.Context, write func(context.Context) error) (err error) {
	for spent := time.Duration(0); spent < commitBound; {
		began := time.Now()
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		err = write(attempt)
		cancel()
		if err == nil {
			return nil
		}
		if !ctxtime.Sleep(ctx, poll) {
			return ctx.Err()
		}
		spent += min(time.Since(began), attemptTimeout)
	}
	return fmt.Errorf("%w within %v; the last attempt failed with: %s", ErrNoCommit, commitBound, err.Error())
}

// stallAfterSnapshot has the target install a snapshot and then store the next entries so slowly that the leader's
// request times out. The other follower is killed only when the stall ends. If it were killed earlier, the leader could
// lose its quorum, and a new leader would not retry the request.
func (in *injection) stallAfterSnapshot(ctx context.Context) error {
	const (
		latency = 200 * time.Millisecond // time to freeze the disk before the next entries arrive
		stall   = 4 * time.Second
	)
	if err := in.snapshotInstall(ctx); err != nil {
		return err
	}
	before, ok := positionOf(ctx, in.target)
	if !ok {
		return fmt.Errorf("%w: %s did not report its status", errMissed, in.Name(in.target))
	}
	in.setPeerLinks(fault.Link{}, fault.Link{Delay: latency})
	limited, cancel := context.WithTimeout(ctx, commitBound)
	defer cancel()
	err := await(limited, func() bool {
		p, _ := positionOf(limited, in.target)
		return p.snapshot > before.applied && p.applied >= p.snapshot
	})
	if err != nil {
		return fmt.Errorf("%w: no snapshot was installed within %v", errMissed, commitBound)
	}
	if err := in.freezeDisk(); err != nil {
		return err
	}
	in.setPeerLinks(fault.Link{}, fault.Link{})
	if !ctxtime.Sleep(ctx, stall) {
		return ctx.Err()
	}
	leader, err := in.leader(ctx, in.Others(in.target)...)
	if err != nil {
		return err
	}
	partner, down := in.shuffledPeers()
	if down == leader {
		partner, down = down, partner
	}
	if err := in.healAllBut(down); err != nil {
		return err
	}
	return in.expectCommit(ctx, partner)
}

// changeMembersWhileDown replaces one of the target's peers by a spare node while the target is
// down, and kills the other peer. The majority that remains is the target and a member that it has
// never heard of.
func (in *injection) changeMembersWhileDown(ctx context.Context) error {
	via, leaving := in.shuffledPeers()
	four, spare, err := in.newSpare(ctx)
	if err != nil {
		return err
	}
	in.repairs = append(in.repairs,
		func(ctx context.Context) error {
			if err := errors.Join(leaving.Kill(), launch(ctx, in.target, via, spare)); err != nil {
				return err
			}
			return in.rejoin(ctx, leaving, via)
		},
		func(ctx context.Context) error { return ensureRemoved(ctx, four, spare, via) },
	)
	if err := in.target.Kill(); err != nil {
		return err
	}
	if _, err := in.leader(ctx, via, leaving); err != nil {
		return err
	}
	err = in.mustRecover(ctx, func(ctx context.Context) error {
		if err := four.Add(ctx, spare, via); err != nil {
			return err
		}
		return four.Remove(ctx, leaving, via)
	})
	if err != nil {
		return err
	}
	in.note("%s added, %s removed, %s stays down", spareName, in.Name(leaving), in.Name(via))
	if err := via.Kill(); err != nil {
		return err
	}
	return in.expectCommit(ctx, spare)
}
