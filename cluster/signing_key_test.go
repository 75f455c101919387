package cluster

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/delivery"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

func TestConcurrentFirstTopicsGenerateOneSigningKey(t *testing.T) {
	n := start(t, diskConfig(t))
	var creating sync.WaitGroup
	for i := range 32 {
		creating.Go(func() {
			do(t, n, sns.CreateTopic{Topic: sns.TopicKey{Account: queue.Account, Name: fmt.Sprint("t", i)}})
		})
	}
	creating.Wait()

	proposed := map[string]bool{}
	var entry raft.Log
	for index := uint64(1); n.stores.Log.GetLog(index, &entry) == nil; index++ {
		if entry.Type != raft.LogCommand {
			continue
		}
		_, operations, err := raftfsm.DecodeEntry(entry.Data)
		if err != nil {
			t.Fatal(err)
		}
		for _, operation := range operations {
			command, _, err := raftfsm.DecodeCommand(operation.Command)
			if err != nil {
				t.Fatal(err)
			}
			if add, ok := command.(raftfsm.AddSigningKey); ok {
				proposed[string(add.Key.Private)] = true
			}
		}
	}
	if len(proposed) != 1 {
		t.Errorf("got %d different keys in the log, want 1", len(proposed))
	}
}

func TestSignaturesGoThroughTheSigningScheduler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config, began, sent := bubbleConfig(), time.Now(), make(chan struct{})
		var readings atomic.Int64 // signing takes no virtual time, so each reading advances the clock
		config.Elapsed = func() time.Duration { return time.Since(began) + time.Duration(readings.Add(1)) }
		config.callEndpoint = func(context.Context, delivery.Request) delivery.Result {
			close(sent)
			return delivery.Result{Class: delivery.Delivered, Status: 200}
		}
		n := start(t, config)
		do(t, n, sns.CreateTopic{Topic: hookTopic})
		do(t, n, sns.Subscribe{Topic: hookTopic, Subscription: sns.SubscriptionID{1}, Token: sns.Token{1}, Protocol: sns.HTTP, Endpoint: "http://127.0.0.1/"})
		<-sent
		if n.signing.Share() == 0 {
			t.Error("the scheduler did not run the signature of the subscription confirmation")
		}
	})
}
