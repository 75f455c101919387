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
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/keyring"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// ForceNewOptions configures ForceNew and Restore.
type ForceNewOptions struct {
	NodeName       string // if empty, the directory's current node name is kept
	PauseEndpoints bool
	Logger         *slog.Logger // may be nil
	// Minority is set if a majority may have continued without this directory, and overwritten the entries that the
	// directory does not know to be committed.
	Minority bool
	// Supersede makes the new cluster fence the members of the directory's old cluster. Only ForceNew uses it.
	Supersede bool

	Encrypt    bool // see Config.Encrypt
	MasterKeys *keyring.Ring
	Services   *raftfsm.Registry // nil selects SQS, SNS and IAM
}

// NewCluster describes the cluster that ForceNew or Restore has created.
type NewCluster struct {
	Identity Identity
	Index    uint64   // index of the old cluster's last entry
	Time     sqs.Time // cluster time of the old cluster's last entry
	Paused   int      // number of paused subscriptions and other resources, such as event source mappings
	Needs    StartNeeds
}

// ForceNew turns the data directory of a stopped node into a new single-node cluster with everything that its snapshot
// and log held. If ForceNew is interrupted, no node starts on the directory until it has been run again.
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

// Supersede makes the cluster of a stopped node fence those that ForceNew recovered it from without
// ForceNewOptions.Supersede. It returns the new identity.
func Supersede(dir string, keys *keyring.Ring) (_ Identity, err error) {
	id, _, err := loadIdentity(dir)
	if err != nil {
		return Identity{}, openError(dir, err)
	}
	s, err := openOffline(dir, recovering, ForceNewOptions{NodeName: id.Name, MasterKeys: keys})
	if err != nil {
		return Identity{}, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	err = s.Amend((*Identity).supersede)
	return s.Identity(), err
}

// openOffline opens a data directory for a command that modifies it, without checking which node it belongs to.
func openOffline(dir, command string, r ForceNewOptions) (*Stores, error) {
	s, _, err := Open(Config{
		DataDir: dir, NodeName: r.NodeName, command: command, Encrypt: r.Encrypt, MasterKeys: r.MasterKeys,
		Elapsed: func() time.Duration { return 0 }, // no watchdog runs offline
		Fatal:   func(error) {},                    // the failed write also returns the error
		Logger:  cmp.Or(r.Logger, slog.New(slog.DiscardHandler)),
	})
	return s, err
}

// forceNew computes the new state in memory before it changes the directory. If it is interrupted after any step, all
// steps can safely be repeated.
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
		if r.Minority && committed > 0 && index > committed { // committed is 0 in format 1, which does not record it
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
	if old := s.Identity(); command == recovering { // a restored backup never fences its original
		id.Supersedes, id.Unfenced = old.Supersedes, old.Unfenced
		if !slices.Contains(old.Supersedes, old.ClusterID) {
			id.Unfenced = append(slices.Clip(old.Unfenced), old.ClusterID)
		}
	}
	if r.Supersede {
		id.supersede()
	}
	if s.Encrypted {
		id.Format = encryptedFormat
	}
	if err := applyForceNew(machine, index, term, raftfsm.ForceNew{ClusterID: id.ClusterID, PauseEndpoints: r.PauseEndpoints}); err != nil {
		return NewCluster{}, err
	}
	machine.SkipIdentifiers(gap)
	for _, step := range []func() error{
		func() error { return markUnfinished(dir, command) },
		func() error { return s.Amend(func(old *Identity) { old.Supersedes = id.Supersedes }) }, // in case a repeat omits the option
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

// applyForceNew applies the new cluster's first entry, stamped with the time of the old cluster's last entry.
func applyForceNew(machine *raftfsm.Machine, index, term uint64, forceNew raftfsm.ForceNew) error {
	var entry []byte
	version := machine.Version()
	machine.View(func(v raftfsm.View) { entry = raftfsm.AppendEntryHeader(nil, version, v.Now()) })
	// Raise the state version first, because snapshots before RollingVersion cannot record paused endpoints.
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

// seal writes a snapshot of machine whose Raft configuration has the node id as its only member.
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

// dropLog deletes all log entries, so that a joining node is never sent entries of the old cluster.
func (s *Stores) dropLog() error {
	last, err := s.Log.LastIndex()
	if err != nil || last == 0 {
		return err
	}
	return s.Log.DeleteRange(s.Oldest(), last)
}

const (
	// minIdentifierGap exceeds the number of entries or messages that a restore can have lost: it corresponds to a year
	// at 35,000 per second.
	minIdentifierGap = 1 << 40

	// identifierGapRange is the size of the random part. It leaves counters below 2^53, where
	// every JSON parser reads them exactly, for at least 31 gaps.
	identifierGapRange = 1 << 48
)

// newIdentifierGap returns how far a restore or recovery advances the log index and the state's counters. It is random
// so that two restores of the same backup differ, which neither the backup nor the clock can ensure.
func newIdentifierGap() uint64 {
	var random [8]byte
	_, _ = rand.Read(random[:]) // never fails
	return minIdentifierGap + binary.BigEndian.Uint64(random[:])%identifierGapRange
}
