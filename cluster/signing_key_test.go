package cluster

import (
	"fmt"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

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
