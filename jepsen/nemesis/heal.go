package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"holdfast.internal/jepsen/fault"
)

// ErrNoRecovery says that the cluster did not come back although nothing was in its way.
var ErrNoRecovery = errors.New("the cluster did not recover")

const (
	// timeout bounds each wait for the cluster. No busy machine explains it; whether recovery
	// was quick is for the checkers to say.
	timeout = 90 * time.Second
	poll    = 50 * time.Millisecond
)

// Heal finishes the healing of a step that was interrupted, starts the nodes that are down, and
// waits until all serve and have caught up.
func (c *Cluster) Heal(ctx context.Context) error {
	if err := c.repair(ctx); err != nil {
		return err
	}
	if err := c.withRetries(ctx, c.awaitServing); err != nil {
		return err
	}
	for _, n := range c.Nodes() {
		c.explain(n)
	}
	return c.workOff(ctx, &c.leftovers)
}

// RestartAll kills all nodes and brings them back. No request from before takes effect later.
func (c *Cluster) RestartAll(ctx context.Context) error {
	if err := c.repair(ctx); err != nil {
		return err
	}
	if err := c.Kill(); err != nil {
		return err
	}
	return c.Heal(ctx)
}

// repair does an operator's part, after which all processes run.
func (c *Cluster) repair(ctx context.Context) error {
	if err := c.workOff(ctx, &c.repairs); err != nil {
		return err
	}
	return c.withRetries(ctx, func(ctx context.Context) error { return launch(ctx, c.Nodes()...) })
}

// workOff does tasks in order. One that fails stays, with those behind it.
func (c *Cluster) workOff(ctx context.Context, tasks *[]func(context.Context) error) error {
	for ; len(*tasks) > 0; *tasks = (*tasks)[1:] {
		if err := c.withRetries(ctx, (*tasks)[0]); err != nil {
			return err
		}
	}
	return nil
}

// awaitServing goes on starting nodes while it waits: one may end by a fault that is just over.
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

// withRetries runs what a sound cluster lets succeed. Its failure is ErrNoRecovery, unless ctx has ended.
func (c *Cluster) withRetries(ctx context.Context, f func(context.Context) error) error {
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

// leader waits until one of the given nodes, by default of all, leads.
func (c *Cluster) leader(ctx context.Context, among ...*fault.Node) (n *fault.Node, err error) {
	err = c.withRetries(ctx, func(ctx context.Context) error {
		n, err = c.Leader(ctx, among...)
		return err
	})
	return n, err
}

// launch starts those of the nodes that are down.
func launch(ctx context.Context, nodes ...*fault.Node) error {
	return each(nodes, func(n *fault.Node) error {
		if n.Running() {
			return nil
		}
		return n.Launch(ctx)
	})
}
