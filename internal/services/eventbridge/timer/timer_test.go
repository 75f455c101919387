package timer

import (
	"reflect"
	"testing"
	"time"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

var batch = Batch{[]Firing{
	{ID: fsm.ResourceID{Type: 7, Account: "1", Name: "a"}, Revision: 2, Due: 3, Next: 4, Missed: 5},
	{Action: Invalid},
	{Action: Reschedule, Next: 9},
	{Next: clustertime.Never},
}}

func TestBatchSurvivesEncoding(t *testing.T) {
	var w fields.Walk
	BatchFields(&w, batch)
	r := fields.Walk{Data: w.Data, Reading: true}
	if got := BatchFields(&r, Batch{}); r.End() != nil || !reflect.DeepEqual(got, batch) {
		t.Errorf("got %+v and error %v, want %+v", got, r.End(), batch)
	}
}

func TestOnlyDeliveriesHavePayloads(t *testing.T) {
	var got []string
	for _, payload := range batch.All([][]byte{[]byte("a"), []byte("b")}) {
		got = append(got, string(payload))
	}
	if want := []string{"a", "", "", "b"}; batch.Bodies() != 2 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %q of %d bodies, want %q of 2", got, batch.Bodies(), want)
	}
}

func TestRetryDelayGrowsWithLateness(t *testing.T) {
	const due clustertime.Time = 1000
	for late, want := range map[time.Duration]time.Duration{0: time.Second, time.Minute: 15 * time.Second, 24 * time.Hour: 5 * time.Minute} {
		if got := RetryTime(due, due.Add(late)).Sub(due.Add(late)); got != want {
			t.Errorf("%v late: got a delay of %v, want %v", late, got, want)
		}
	}
}
