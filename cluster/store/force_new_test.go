package store_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

func openAsNode(dir string) (*store.Stores, store.Identity, error) {
	return store.Open(store.Config{
		DataDir: dir, NodeName: "n1", Elapsed: func() time.Duration { return 0 }, Logger: slog.New(slog.DiscardHandler),
	})
}

// formedDir returns a bootstrapped data directory whose last log entry sets the region.
func formedDir(t *testing.T, region string) (dir string, id store.Identity) {
	t.Helper()
	dir = t.TempDir()
	s, id, err := openAsNode(dir)
	testenv.Must(t, err)
	settings := raftfsm.DefaultSettings()
	settings.HandleKeys = []raftfsm.HandleKey{{ID: 1, Key: [32]byte{1}}}
	for i, c := range []raftfsm.Command{raftfsm.Form{ClusterID: id.ClusterID, Settings: settings}, raftfsm.SetSetting{Name: "region", Value: region}} {
		appendCommand(t, s, uint64(i+1), c)
	}
	testenv.Must(t, errors.Join(s.Stable.SetUint64(store.KeyCurrentTerm, 1), s.Committed.SetMark(raftfsm.Mark{Index: 1}), s.Close()))
	return dir, id
}

// fuse is a context that reports cancellation after it has been checked a set number of times.
type fuse struct {
	context.Context
	left int
}

func (f *fuse) Err() error {
	if f.left--; f.left < 0 {
		return context.Canceled
	}
	return nil
}

// An interrupted ForceNew leaves the directory either unchanged or impossible to open, and a second run completes it.
func TestForceNewCutOffAtEveryStep(t *testing.T) {
	const region = "eu-west-1"
	for steps := 0; ; steps++ {
		dir, old := formedDir(t, region)
		if _, err := store.ForceNew(&fuse{t.Context(), steps}, dir, store.ForceNewOptions{}); !errors.Is(err, context.Canceled) {
			testenv.Must(t, err)
			return
		}
		if id, settings, _, err := replay(t, dir); !errors.Is(err, store.ErrIdentity) && (id.RaftID != old.RaftID || settings.ClusterID != old.ClusterID) {
			t.Errorf("after %d steps: got %+v, %v; want the old directory or a refusal", steps, id, err)
		}
		_, err := store.ForceNew(t.Context(), dir, store.ForceNewOptions{})
		testenv.Must(t, err)
		id, settings, oldest, err := replay(t, dir)
		testenv.Must(t, err)
		if id.ClusterID == old.ClusterID || settings.ClusterID != id.ClusterID || settings.Region != region || oldest != 0 {
			t.Errorf("again after %d steps: got %+v, a state of %s in %s, a log from %d", steps, id, settings.ClusterID, settings.Region, oldest)
		}
	}
}

func TestInterruptedForceNewStillSupersedesTheOldCluster(t *testing.T) {
	for _, repeated := range []bool{true, false} {
		remembered := 0
		for steps := 0; ; steps++ {
			dir, old := formedDir(t, "eu-west-1")
			if _, err := store.ForceNew(&fuse{t.Context(), steps}, dir, store.ForceNewOptions{Supersede: true}); !errors.Is(err, context.Canceled) {
				testenv.Must(t, err)
				break
			}
			made, err := store.ForceNew(t.Context(), dir, store.ForceNewOptions{Supersede: repeated})
			testenv.Must(t, err)
			if slices.Contains(made.Identity.Supersedes, old.ClusterID) {
				remembered++
			} else if repeated || remembered > 0 {
				t.Errorf("again after %d steps: got %v, want %s", steps, made.Identity.Supersedes, old.ClusterID)
			}
		}
		if remembered < 2 {
			t.Errorf("option repeated: %v: it was kept after %d steps only", repeated, remembered)
		}
	}
}

func TestSupersedeAfterEachRecoveryThatOmittedIt(t *testing.T) {
	dir, first := formedDir(t, "eu-west-1")
	second, err := store.ForceNew(t.Context(), dir, store.ForceNewOptions{Supersede: true})
	testenv.Must(t, err)
	third, err := store.ForceNew(t.Context(), dir, store.ForceNewOptions{})
	testenv.Must(t, err)
	if got := third.Identity.Supersedes; !slices.Equal(got, []string{first.ClusterID}) {
		t.Errorf("without the option: got %v, want only the first cluster", got)
	}
	_, err = store.Supersede(dir, nil)
	testenv.Must(t, err)
	id, _, _, err := replay(t, dir)
	if want := []string{first.ClusterID, second.Identity.ClusterID}; err != nil || !slices.Equal(id.Supersedes, want) || id.ClusterID != third.Identity.ClusterID {
		t.Errorf("got %+v, %v; want the third cluster to supersede %v", id, err, want)
	}
}

// replay opens dir as a node would, and returns its identity, its settings and its oldest log index.
func replay(t *testing.T, dir string) (id store.Identity, settings raftfsm.Settings, oldest uint64, err error) {
	s, id, err := openAsNode(dir)
	if err != nil {
		return id, settings, 0, err
	}
	defer s.Close()
	machine := raftfsm.New(s.Bodies, nil)
	_, err = s.Replay(t.Context(), machine)
	return id, machine.Settings(), s.Oldest(), err
}

// A deposed leader has stored a send that the majority overwrote with a different send. A consumer holds a receipt
// handle for the majority's message, which has the sequence number that the deposed leader's message would get.
func TestRecoveryRenumbersMessagesThatMayHaveBeenReplaced(t *testing.T) {
	for _, name := range []string{"q", "q.fifo"} {
		for _, minority := range []bool{false, true} {
			dir, _ := formedDir(t, "eu-west-1")
			s, _, err := openAsNode(dir)
			testenv.Must(t, err)
			queue := sqs.QueueKey{Account: "000000000000", Name: name}
			create := sqs.CreateQueue{Queue: queue}
			if sqs.IsFIFO(name) {
				create.Attributes = []sqs.Attribute{{Name: sqs.FifoQueue, Value: "true"}}
			}
			appendCommand(t, s, 3, create)
			for i := range uint64(3) {
				entry := sqs.SendEntry{Size: 1, GroupID: "g"}
				if sqs.IsFIFO(name) {
					entry.DeduplicationID = fmt.Sprint(i)
				}
				appendCommand(t, s, 4+i, sqs.SendMessageBatch{Queue: queue, Entries: []sqs.SendEntry{entry}}, []byte("m"))
			}
			testenv.Must(t, errors.Join(s.Committed.SetMark(raftfsm.Mark{Index: 4}), s.Close()))

			_, err = store.ForceNew(t.Context(), dir, store.ForceNewOptions{Minority: minority})
			testenv.Must(t, err)
			got := sequenceNumbers(t, dir, queue)
			if len(got) != 3 || got[0] != 1 || (got[1] > 1<<40) != minority || got[2] != got[1]+1 {
				t.Errorf("%s, minority %v: got sequence numbers %v", name, minority, got)
			}
		}
	}
}

func appendCommand(t *testing.T, s *store.Stores, index uint64, c raftfsm.Command, bodies ...[]byte) {
	t.Helper()
	command, err := raftfsm.AppendCommand(nil, c, bodies)
	testenv.Must(t, err)
	entry := raftfsm.AppendOperation(raftfsm.AppendEntryHeader(nil, raftfsm.RollingVersion, 1), raftfsm.Origin{}, command)
	testenv.Must(t, s.Log.StoreLog(&raft.Log{Index: index, Term: 1, Data: entry}))
}

// sequenceNumbers replays the log in dir, and returns the sequence numbers of the messages in queue.
func sequenceNumbers(t *testing.T, dir string, queue sqs.QueueKey) (numbers []uint64) {
	t.Helper()
	s, _, err := openAsNode(dir)
	testenv.Must(t, err)
	defer s.Close()
	machine := raftfsm.New(s.Bodies, nil)
	_, err = s.Replay(t.Context(), machine)
	testenv.Must(t, err)
	machine.View(func(v raftfsm.View) {
		page, _ := v.Queues().Peek(queue, v.Now(), sqs.AnyState, 0, 10)
		for _, m := range page.Messages {
			numbers = append(numbers, m.Sequence)
		}
	})
	return numbers
}
