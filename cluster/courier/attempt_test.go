package courier

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// attemptOf returns an attempt at an HTTP delivery that calls render in place of reading its message.
func attemptOf(shape sns.Shape, render func()) *attempt {
	a := &attempt{render: func() (raftfsm.Rendered, error) {
		render()
		return raftfsm.Rendered{}, nil
	}}
	a.Subscription.Topic, a.Protocol, a.Shape = topic, sns.HTTP, shape
	return a
}

func TestRawDeliveriesDoNotWaitBehindSignedOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDispatcher(Config{MayCall: func() bool { return false }}, nil)
		signed := make(chan struct{})
		defer close(signed)
		for range d.signed.Limit + d.unsigned.Limit {
			go d.attempt(t.Context(), attemptOf(sns.Enveloped, func() { <-signed }))
		}
		synctest.Wait()
		var rendered atomic.Bool
		go d.attempt(t.Context(), attemptOf(sns.Raw, func() { rendered.Store(true) }))
		synctest.Wait()
		equal(t, "the raw message was rendered", rendered.Load(), true)
	})
}

func TestAttemptReleasesItsPinnedBodyAfterLeadershipIsLost(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	reads := 0
	report := newDispatcher(Config{}, nil).attempt(ctx, attemptOf(sns.Raw, func() { reads++ }))
	equal(t, "reads of the body, which release it", reads, 1)
	equal(t, "verdict", report.Verdict, 0)
}
