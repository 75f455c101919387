package overlap

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"holdfast.internal/wal"
)

var _ starter = (*wal.Log)(nil)

var errDisk = errors.New("the disk says no")

// manualStore is a log store whose syncs the test completes manually.
type manualStore struct {
	raft.LogStore
	refusal error
	synced  func(error) // completion callback of the last StartStore
}

func (s *manualStore) StartStore(entries []*raft.Log, synced func(error)) error {
	if s.refusal != nil {
		return s.refusal
	}
	s.synced = synced
	return s.StoreLogs(entries)
}

func newLog(leads bool) (*Log, *manualStore) {
	s := &manualStore{LogStore: raft.NewInmemStore()}
	return New(s, func() bool { return leads }), s
}

func TestOnlyALeadersCommandsOverlap(t *testing.T) {
	for _, leads := range []bool{true, false} {
		for _, kind := range []raft.LogType{raft.LogCommand, raft.LogNoop, raft.LogBarrier, raft.LogConfiguration} {
			l, s := newLog(leads)
			err := l.StoreLogs([]*raft.Log{{Index: 5}, {Index: 6, Type: kind}, {Index: 7}})
			if got, want := s.synced != nil, leads && kind == raft.LogCommand; err != nil || got != want {
				t.Errorf("%v among commands, leads %v: got %v and overlap %v, want %v", kind, leads, err, got, want)
			}
		}
	}
}

func TestTailLastsUntilItsSyncSucceeds(t *testing.T) {
	for outcome, durable := range map[error]uint64{nil: 6, errDisk: 4} {
		synctest.Test(t, func(t *testing.T) {
			l, s := newLog(true)
			if err := errors.Join(l.StoreLogs([]*raft.Log{{Index: 5}, {Index: 6}}), l.Await(4)); err != nil {
				t.Fatal(err)
			}
			synced, waited := s.synced, make(chan error, 3)
			go func() { waited <- l.Await(5) }()
			go func() { waited <- l.Await(6) }()
			go func() { waited <- l.StoreLog(&raft.Log{Index: 7}) }()
			synctest.Wait()
			if len(waited) > 0 || l.Durable(6) != 4 || l.Durable(3) != 3 {
				t.Errorf("during the sync: %d did not wait; 6 and 3 are lowered to %d and %d", len(waited), l.Durable(6), l.Durable(3))
			}
			synced(outcome)
			for _, err := range []error{<-waited, <-waited, <-waited, l.Await(5)} {
				if !errors.Is(err, outcome) {
					t.Errorf("got %v, want %v", err, outcome)
				}
			}
			if got := l.Durable(7); got != durable {
				t.Errorf("after a sync with error %v: got %d as durable, want %d", outcome, got, durable)
			}
		})
	}
}

func TestRefusedEntriesAreNoTail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, s := newLog(true)
		for _, s.refusal = range []error{errDisk, nil} {
			if err := l.StoreLog(&raft.Log{Index: 5}); !errors.Is(err, s.refusal) {
				t.Errorf("got %v, want %v", err, s.refusal)
			}
		}
	})
}
