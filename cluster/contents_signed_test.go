package cluster

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// receiveOf returns the outcome of a receive whose bodies are all read by fetch.
func receiveOf(count int, shape sns.Shape, fetch raftfsm.Fetch) *raftfsm.Outcome {
	o, messages := new(raftfsm.Outcome), make([]sqs.Received, count)
	for i := range messages {
		messages[i].Copy.Shape = uint8(shape)
		o.Bodies = append(o.Bodies, fetch)
	}
	o.Result = sqs.ReceiveMessageResult{Messages: messages}
	return o
}

func TestEnvelopesAreSignedInParallelAndBlockNoOtherReceive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const cores = 4
		s, signed := newSizer(cores), make(chan struct{})
		var started atomic.Int64
		var receives sync.WaitGroup
		receive := func() {
			s.readSmall(queue, receiveOf(10, sns.Enveloped, func() ([]byte, error) {
				started.Add(1)
				<-signed
				return nil, nil
			}))
		}
		receives.Go(receive)
		if synctest.Wait(); started.Load() != 1+cores {
			t.Errorf("one receive reads %d envelopes at once, want %d", started.Load(), 1+cores)
		}
		for range 3 * maxSizings {
			receives.Go(receive)
		}
		if synctest.Wait(); started.Load() != maxSizings+cores {
			t.Errorf("%d envelopes are in memory, want %d", started.Load(), maxSizings+cores)
		}
		raw := receiveOf(10, sns.Raw, func() ([]byte, error) { return []byte("raw"), nil })
		if !s.readSmall(queue, raw) || len(raw.Bodies) != 10 { // the test deadlocks if this waits
			t.Errorf("got %+v, want the raw messages", raw)
		}
		close(signed)
		receives.Wait()
	})
}

func TestPanicWhileSigningReachesTheReceive(t *testing.T) {
	defer func() {
		if got := recover(); got != "bad record" {
			t.Errorf("got %v, want the panic of the fetch", got)
		}
	}()
	newSizer(4).readSmall(queue, receiveOf(3, sns.Enveloped, func() ([]byte, error) { panic("bad record") }))
}
