package store

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// ForceNewOptions says what becomes of a data directory in Refound.
type ForceNewOptions struct {
	NodeName       string // empty: the one it has
	PauseEndpoints bool
	Logger         *slog.Logger // may be nil
	// Minority says that a majority may have gone on without this directory, and replaced the entries
	// that it does not know as committed.
	Minority bool

	Encrypt    bool // as in Config
	MasterKeys *keyring.Ring
	Services   *raftfsm.Registry // nil: SQS, SNS and IAM
}

// NewCluster tells what a data directory has become.
type NewCluster struct {
	Identity Identity
	Index    uint64   // of the last entry of the old cluster
	Time     sqs.Time // of that entry
	Paused   int      // subscriptions, and resources of other services such as event source mappings
	Needs    StartNeeds
}

// ForceNew turns the data directory of a node that does not run into that of a single node
// of a new cluster, which has all that snapshot and log held. If it is cut off, no node
// starts on the directory until Refound has run again.
func ForceNew(ctx context.Context, dir string, r ForceNewOptions) (_ NewCluster, err error) {
	id, known, err := loadIdentity(dir)
	if err == nil && !known {
		err = wal.ErrNoData
	}
	if err != nil {
		return NewCluster{}, openError(dir, err)
	}
	r.NodeName = cmp.Or(r.NodeName, id.Name)
	s, err := openOffline(dir, recovering, r)
	if err != nil {
		return NewCluster{}, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	return s.forceNew(ctx, dir, recovering, r)
}

// openOffline opens a data directory, whoever it belongs to, for a command that changes it.
func openOffline(dir, command string, r ForceNewOptions) (*Stores, error) {
	s, _, err := Open(Config{
		DataDir: dir, NodeName: r.NodeName, command: command, Encrypt: r.Encrypt, MasterKeys: r.MasterKeys,
		Elapsed: func() time.Duration { return 0 }, // no watchdog asks
		Fatal:   func(error) {},                    // the write returns it as well
		Logger:  cmp.Or(r.Logger, slog.New(slog.DiscardHandler)),
	})
	return s, err
}

// forceNew works out the new state in memory, and only then changes the directory. Each
// step leaves one on which all of them can be taken again.
func (s *Stores) forceNew(ctx context.Context, dir, command string, r ForceNewOptions) (NewCluster, error) {
	extent, err := s.extent()
	if err != nil {
		return NewCluster{}, err
	}
	if err := extent.Check(); err != nil {
		return NewCluster{}, openError(dir, err)
	}
	machine := r.Services.NewMachine(s.Bodies, nil)
	committed, skip := s.Committed.Mark().Index, sync.OnceFunc(func() { machine.SkipReceipts(newIdentifierGap()) })
	last, err := s.replay(ctx, machine, func(index uint64) {
		if r.Minority && committed > 0 && index > committed { // format 1 has no mark
			skip()
		}
	})
	if err != nil {
		return NewCluster{}, err
	}
	if machine.Settings().ClusterID == "" {
		return NewCluster{}, fmt.Errorf("%s contains no cluster state", dir)
	}
	gap := newIdentifierGap()
	id, index, term := mintIdentity(r.NodeName, false), last+gap, extent.Term+1
	if s.Encrypted {
		id.Format = encryptedFormat
	}
	if err := applyForceNew(machine, index, term, raftfsm.ForceNew{ClusterID: id.ClusterID, PauseEndpoints: r.PauseEndpoints}); err != nil {
		return NewCluster{}, err
	}
	machine.SkipIdentifiers(gap)
	for _, step := range []func() error{
		func() error { return markUnfinished(dir, command) },
		func() error { return s.Stable.SetUint64(KeyCurrentTerm, term) },
		func() error { return s.seal(machine, index, term, id) },
		func() error { return errors.Join(os.RemoveAll(filepath.Join(dir, CommittedFile)), syncDir(dir)) },
		s.dropLog,
		func() error { return s.Identify(id) },
		func() error { return markFinished(dir) },
	} {
		if err := ctx.Err(); err != nil {
			return NewCluster{}, err
		}
		if err := step(); err != nil {
			return NewCluster{}, fmt.Errorf("create a new cluster in %s: %w", dir, err)
		}
	}
	result := NewCluster{Identity: id, Index: last}
	machine.View(func(v raftfsm.View) {
		result.Time, result.Paused, result.Needs = v.Now(), len(v.Topics().Paused()), StartNeedsOf(v)
		for pauser := range fsm.Implementing[fsm.Pauser](v.States()) {
			ids, _ := pauser.Paused()
			result.Paused += len(ids)
		}
	})
	result.Needs.Encrypted = s.Encrypted
	return result, nil
}

// applyForceNew applies the first entry of the new cluster, at the time of the last one of the old.
func applyForceNew(machine *raftfsm.Machine, index, term uint64, forceNew raftfsm.ForceNew) error {
	var entry []byte
	version := machine.Version()
	machine.View(func(v raftfsm.View) { entry = raftfsm.AppendEntryHeader(nil, version, v.Now()) })
	// Snapshots of versions before RollingVersion have no place for a pause.
	for _, c := range []raftfsm.Command{raftfsm.SetVersion{Version: raftfsm.RollingVersion}, forceNew} {
		command, err := machine.Services().AppendCommand(nil, c, nil)
		if err != nil {
			return err
		}
		entry = raftfsm.AppendOperation(entry, raftfsm.Origin{}, command)
	}
	applied := machine.Apply(&raft.Log{Index: index, Term: term, Data: entry}).(*raftfsm.Applied)
	return errors.Join(applied.Outcomes[0].Err, applied.Outcomes[1].Err)
}

// seal takes a snapshot whose only member is the node of that identity.
func (s *Stores) seal(machine *raftfsm.Machine, index, term uint64, id Identity) error {
	snapshot, err := machine.Snapshot()
	if err != nil {
		return err
	}
	defer snapshot.Release()
	self := raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(id.RaftID), Address: raft.ServerAddress(id.RaftID)}
	return s.writeSnapshot(index, term, []raft.Server{self}, snapshot.Persist)
}

func (s *Stores) writeSnapshot(index, term uint64, members []raft.Server, write func(raft.SnapshotSink) error) error {
	sink, err := s.Snapshots.Create(raft.SnapshotVersionMax, index, term, raft.Configuration{Servers: members}, index, nil)
	if err != nil {
		return err
	}
	if err := write(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// dropLog removes all entries: a node that joins must be sent none of the old cluster.
func (s *Stores) dropLog() error {
	last, err := s.Log.LastIndex()
	if err != nil || last == 0 {
		return err
	}
	return s.Log.DeleteRange(s.Oldest(), last)
}

const (
	// minIdentifierGap exceeds the number of entries or messages that a restore can have lost:
	// it is a year at 35,000 a second.
	minIdentifierGap = 1 << 40

	// identifierGapRange is the size of the random part. It leaves counters below 2^53, where
	// every JSON parser reads them exactly, for at least 31 gaps.
	identifierGapRange = 1 << 48
)

// newIdentifierGap returns how far a restore or recovery advances the log index and the counters
// of the state. It is random because neither the backup nor the clock tells two restores of one
// backup apart.
func newIdentifierGap() uint64 {
	var random [8]byte
	_, _ = rand.Read(random[:]) // never fails
	return minIdentifierGap + binary.BigEndian.Uint64(random[:])%identifierGapRange
}
