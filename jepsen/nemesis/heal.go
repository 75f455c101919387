package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"holdfast.internal/jepsen/fault"
)

// ErrNoRecovery means that the cluster did not recover although no fault was active.
var ErrNoRecovery = errors.New("the cluster did not recover")

const (
	// timeout bounds each wait for the cluster. It is too long for a busy machine alone to exceed. The checkers judge
	// whether recovery was fast enough.
	timeout = 90 * time.Second
	poll    = 50 * time.Millisecond
)

// Heal finishes healing an interrupted step, starts any nodes that are down, and waits until all nodes serve and have
// caught up.
func (c *Cluster) Heal(ctx context.Context) error {
	if err := c.repair(ctx); err != nil {
		return err
	}
	if err := c.mustRecover(ctx, c.awaitServing); err != nil {
		return err
	}
	for _, n := range c.Nodes() {
		c.explain(n)
	}
	return c.workOff(ctx, &c.leftovers)
}

// RestartAll kills and restarts all nodes, so that no earlier request can still take effect afterwards.
func (c *Cluster) RestartAll(ctx context.Context) error {
	if err := c.repair(ctx); err != nil {
		return err
	}
	if err := c.Kill(); err != nil {
		return err
	}
	return c.Heal(ctx)
}

// repair runs the pending operator repairs and starts any nodes that are down.
func (c *Cluster) repair(ctx context.Context) error {
	if err := c.workOff(ctx, &c.repairs); err != nil {
		return err
	}
	return c.mustRecover(ctx, func(ctx context.Context) error { return launch(ctx, c.Nodes()...) })
}

// workOff runs and removes the tasks in order. If a task fails, it and all later tasks stay in the list.
func (c *Cluster) workOff(ctx context.Context, tasks *[]func(context.Context) error) error {
	for ; len(*tasks) > 0; *tasks = (*tasks)[1:] {
		if err := c.mustRecover(ctx, (*tasks)[0]); err != nil {
			return err
		}
	}
	return nil
}

// awaitServing waits until all nodes have caught up. It keeps restarting nodes, because a node can still exit as a
// result of the fault that just ended.
func (c *Cluster) awaitServing(ctx context.Context) error {
	for round := time.Second; ; round += time.Second {
		if err := launch(ctx, c.Nodes()...); err != nil {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, round)
		err := c.AwaitCaughtUp(limited)
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
}

// mustRecover calls f, which must succeed on a healthy cluster, once with a timeout. A failure is returned as
// ErrNoRecovery, unless ctx is done.
func (c *Cluster) mustRecover(ctx context.Context, f func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := f(limited)
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var states []string
	for _, n := range c.Nodes() {
		s, err := n.Status(ctx)
		if err != nil {
			s.Role = "silent"
		}
		states = append(states, strings.Join(append([]string{c.Name(n) + " is " + s.Role}, s.Reasons...), ", "))
	}
	return fmt.Errorf("%w (%s): %s", ErrNoRecovery, strings.Join(states, "; "), err.Error())
}

// leader waits until one of the given nodes (by default, any node) is the leader, and returns it.
func (c *Cluster) leader(ctx context.Context, among ...*fault.Node) (n *fault.Node, err error) {
	err = c.mustRecover(ctx, func(ctx context.Context) error {
		n, err = c.Leader(ctx, among...)
		return err
	})
	return n, err
}

// launch starts each of the given nodes that is not running.
func launch(ctx context.Context, nodes ...*fault.Node) error {
	return each(nodes, func(n *fault.Node) error {
		if n.Running() {
			return nil
		}
		return n.Launch(ctx)
	})
}
