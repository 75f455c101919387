package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/sqs"
)

// These tests verify the simulation itself: its clients reach the intended states, and its checks detect violations.

// startSimLoad sets up clients on a single node.
func startSimLoad(t *testing.T, name string, identifiers *simIdentifiers) *simLoad {
	t.Helper()
	var n *Node
	l := newSimLoad(name, 1, func() []*Node { return []*Node{n} }, identifiers)
	config := bubbleConfig()
	config.callEndpoint = l.callEndpoint
	n = start(t, config)
	if _, err := l.setUp(); err != nil {
		t.Fatal(err)
	}
	return l
}

func backUpSimLoad(t *testing.T, l *simLoad) simBackup {
	t.Helper()
	b, err := l.backUp(t.Context(), l.nodes()[0])
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func runSimLoadFor(t *testing.T, l *simLoad, d time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	l.run(ctx)
}

func TestSimWorkloadsCoverEveryFeature(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := startSimLoad(t, "origin", newSimIdentifiers())
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		l.batchSize, l.attemptIDs = 3, true
		l.play(ctx, slices.Concat(simRoleSets...), 25*time.Millisecond)
		l.drain()
		report := l.check(l.recorder.Operations())
		if err := errors.Join(simVerdict(report), l.identifiers.err()); err != nil {
			t.Error(err)
		}
		for _, counter := range []string{
			checker.Redeliveries, checker.VisibilityChanges, checker.DelayedMessages, checker.InOrder, checker.Duplicates,
			checker.DeadLetters, checker.CopiesInQueues, checker.PostsRetried, checker.RetriesUsedUp,
			checker.FilteredOut, checker.TopicInOrder, checker.TopicDuplicates,
		} {
			if report.Counters[counter] == 0 {
				t.Errorf("got no %s", counter)
			}
		}
	})
}

func TestSimReportsLostMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := startSimLoad(t, "origin", newSimIdentifiers())
		l.newClient().send("standard", simDraft{})
		do(t, l.nodes()[0], sqs.PurgeQueue{Queue: simQueueKey("standard")}) // lose the message without the history knowing
		l.drain()
		if got := l.check(l.recorder.Operations()).Broken(); !slices.Equal(got, []string{"P1-loss"}) {
			t.Errorf("got violations of %q, want P1-loss", got)
		}
	})
}

func TestSimReportsRejectedSend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := startSimLoad(t, "origin", newSimIdentifiers())
		l.newClient().send("ordered.fifo", simDraft{}) // invalid: a FIFO send needs a group ID
		if got := l.check(l.recorder.Operations()).Broken(); !slices.Equal(got, []string{"rejection"}) {
			t.Errorf("got violations of %q, want a rejection", got)
		}
	})
}

func TestSimRestoresOneBackupTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := startSimLoad(t, "origin", newSimIdentifiers())
		runSimLoadFor(t, l, 5*time.Second)
		b := backUpSimLoad(t, l)
		runSimLoadFor(t, l, 5*time.Second)
		r := newSimRestores(l)
		if err := errors.Join(r.restore(t.Context(), b), r.restore(t.Context(), b)); err != nil {
			t.Error(err)
		}
	})
}

func TestSimReportsIncompleteBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := startSimLoad(t, "origin", newSimIdentifiers())
		stale := backUpSimLoad(t, l)
		l.newClient().send("standard", simDraft{})
		stale.inherited = backUpSimLoad(t, l).inherited
		if err := newSimRestores(l).restore(t.Context(), stale); err == nil || !strings.Contains(err.Error(), "P1-loss") {
			t.Errorf("got %v, want a violation of P1-loss", err)
		}
	})
}

// Two unrelated clusters issue the same identifiers, as a restore would if it did not skip ahead in its counters.
func TestSimReportsReusedIdentifiers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		identifiers := newSimIdentifiers()
		for _, name := range []string{"first", "second"} {
			l := startSimLoad(t, name, identifiers)
			l.newClient().send("standard", simDraft{})
			l.drain()
		}
		if err := identifiers.err(); err == nil || !strings.Contains(err.Error(), "receipt") {
			t.Errorf("got %v, want a reused receipt", err)
		}
	})
}
