package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"holdfast.internal/internal/cluster/inspect"
	"holdfast.internal/sqs"
)

func TestQueuesListsEachOnceOverPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t, bubbleConfig())
		var want, got []string
		for i := range inspect.CensusPage + 1 {
			want = append(want, fmt.Sprintf("q%05d", i))
			outcome, err := n.Do(t.Context(), sqs.CreateQueue{Queue: sqs.QueueKey{Account: "000000000000", Name: want[i]}})
			if err := cmp.Or(err, outcome.Err); err != nil {
				t.Fatal(err)
			}
		}
		for _, q := range n.Queues() {
			got = append(got, q.Queue.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %d queues, want all %d in order", len(got), len(want))
		}
	})
}
