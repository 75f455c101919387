package cluster

import (
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
)

// simDisk is a simulated data directory. Each Raft ID belongs to exactly one simDisk.
type simDisk struct {
	identity store.Identity
	mark     raftfsm.Mark
	notes    []store.Note

	term uint64
	vote simVote

	log      []raft.Log // consecutive durable entries; Raft sees only those from index first on
	first    uint64
	unsynced []raft.Log // entries after log that may or may not survive a crash

	snapshot     raft.SnapshotMeta // newest snapshot; its index is 0 if there is none
	snapshotData []byte
}

type simVote struct {
	term      uint64
	candidate string
}

func (d *simDisk) id() raft.ServerID { return raft.ServerID(d.identity.RaftID) }

// String describes what is durable, with the log as ranges of entries that have the same term.
func (d *simDisk) String() string {
	text := fmt.Sprintf("term %d, vote for %q in term %d, snapshot at entry %d of term %d",
		d.term, d.vote.candidate, d.vote.term, d.snapshot.Index, d.snapshot.Term)
	first := 0
	for i, e := range d.log {
		if i == len(d.log)-1 || d.log[i+1].Term != e.Term {
			text += fmt.Sprintf(", entries %d to %d of term %d", d.log[first].Index, e.Index, e.Term)
			first = i + 1
		}
	}
	return fmt.Sprintf("%s, %d unsynced entries", text, len(d.unsynced))
}

// entry returns a durable entry, or nil.
func (d *simDisk) entry(index uint64) *raft.Log { return entryAt(d.log, index) }

func entryAt(log []raft.Log, index uint64) *raft.Log {
	if len(log) == 0 || index < log[0].Index || index-log[0].Index >= uint64(len(log)) {
		return nil
	}
	return &log[index-log[0].Index]
}

// last returns the index of the last durable entry, or 0.
func (d *simDisk) last() uint64 {
	if len(d.log) == 0 {
		return 0
	}
	return d.log[len(d.log)-1].Index
}

// flush makes the first n unsynced entries durable, and drops the others.
func (d *simDisk) flush(n int) {
	d.log, d.unsynced = append(d.log, d.unsynced[:n]...), nil
	if d.first == 0 && len(d.log) > 0 {
		d.first = d.log[0].Index
	}
}

// mount returns the stores through which a new process uses the member's disk. The caller must hold simWorld.mu.
func (p *simProcess) mount() *store.InMemory {
	d := p.disk
	if len(d.log) > 0 { // store.Open compacts the log up to the snapshot
		d.first = max(d.log[0].Index, min(d.snapshot.Index, d.last()))
	}
	p.storage = newSimStorage(p)
	memory := &store.InMemory{Log: simLog{p.storage}, Stable: simStable{p.storage}, Snapshots: simSnapshots{p.storage}}
	p.stores, _, _ = memory.Open(p.name, true) // in memory, none of these calls fails
	p.stores.Identify(d.identity)
	p.stores.Committed.SetMark(d.mark)
	for _, note := range d.notes {
		p.stores.Committed.Hear(note)
	}
	memory.BeforeIdentify = func(id store.Identity) error {
		p.w.locked(func() { p.storage.disk.identity = id })
		return nil
	}
	return memory
}

// unmount reduces the member's disk to the data that survives a crash. The caller must hold simWorld.mu.
func (p *simProcess) unmount(powerLoss bool) {
	d, dice := p.disk, p.w.dice
	private := *d
	private.log = slices.Clone(d.log)
	p.storage.disk = &private

	kept := len(d.unsynced)
	if powerLoss {
		kept = dice.IntN(kept + 1)
	}
	if kept < len(d.unsynced) {
		p.w.reach("unsynced entries lost")
	}
	d.flush(kept)
	if !powerLoss || dice.IntN(2) == 0 { // the commit mark is never fsynced
		d.mark, d.notes = p.stores.Committed.Mark(), p.stores.Committed.Notes()
	}
}

// size returns the approximate number of bytes in the disk's snapshot and log.
func (d *simDisk) size() int64 {
	size := len(d.snapshotData)
	for _, e := range d.log {
		size += len(e.Data)
	}
	return int64(size)
}
