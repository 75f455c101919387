package cluster

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// simRaft checks Raft's invariants before each write to a disk. It tracks every entry that any leader has created.
// These entries form a tree, in which the committed entries are one path. All methods require simWorld.mu to be held.
type simRaft struct {
	w         *simWorld
	disks     []*simDisk // all disks, including those of replaced members
	entries   map[simPosition]*simEntry
	committed []*simEntry
	configs   []*simEntry                         // the configuration entries, in the order of their creation
	leaders   map[uint64]*simDisk                 // disk of each term's leader
	votes     map[uint64]map[raft.ServerID]string // candidate voted for, by term and voter
	digests   map[uint64][]simDigest              // recorded state digests, by log index
	reference *raftfsm.Machine                    // applies the committed entries, and never restores a snapshot

	snapshots     []simStoredSnapshot // uniform random sample of the nodes' snapshots
	snapshotCount int
}

// simDigest is the digest of one member's state at some log index.
type simDigest struct {
	member string
	sum    uint64
}

type simPosition struct{ index, term uint64 }

type simEntry struct {
	raft.Log
	previous    *simEntry
	config      *simEntry          // the latest configuration entry, which may be this one
	servers     raft.Configuration // set only in a configuration entry
	committedBy uint64             // upper bound on the term in which the entry was committed; 0 if uncommitted
	committedAt time.Time          // upper bound on the time of the commit

	// The entry's effects on simRaft.reference, set once checkDigests has applied it.
	applied    *raftfsm.Applied
	at         sqs.Time
	version    uint32
	operations []*simOperation
	steps      []raftfsm.Step
}

// reachesMachine reports whether raft passes the entry to the state machine.
func (e *simEntry) reachesMachine() bool {
	return e.Type == raft.LogCommand || e.Type == raft.LogConfiguration
}

func newSimRaft(w *simWorld) *simRaft {
	return &simRaft{
		w: w, entries: map[simPosition]*simEntry{}, leaders: map[uint64]*simDisk{},
		votes: map[uint64]map[raft.ServerID]string{}, digests: map[uint64][]simDigest{},
		reference: simServices.NewMachine(wal.NewBodies(), nil),
	}
}

// failf adds the durable state of every disk to the trace, and reports a violation.
func (r *simRaft) failf(format string, args ...any) {
	for _, d := range r.disks {
		r.w.tracef("disk of %s: %v", d.id(), d)
	}
	r.w.failf(format, args...)
}

func (r *simRaft) newDisk(name string) *simDisk {
	_, id, _ := store.NewInMemory().Open(name, true)
	d := &simDisk{identity: id}
	r.disks = append(r.disks, d)
	return d
}

// voters returns the IDs of the voters in the configuration that is in effect at e.
func (e *simEntry) voters() (ids []raft.ServerID) {
	for _, s := range e.config.servers.Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

func (e *simEntry) hasMajority(agrees func(raft.ServerID) bool) bool {
	voters := e.voters()
	all := len(voters)
	return 2*len(slices.DeleteFunc(voters, agrees)) < all
}

func (r *simRaft) lastCommitted() *simEntry { return r.committed[len(r.committed)-1] }

// entryOn returns the entry that is durable on d at index, or nil.
func (r *simRaft) entryOn(d *simDisk, index uint64) *simEntry {
	if index == d.snapshot.Index {
		return r.entries[simPosition{index, d.snapshot.Term}]
	}
	if e := d.entry(index); e != nil {
		return r.entries[simPosition{index, e.Term}]
	}
	return nil
}

func (r *simRaft) checkTerm(p *simProcess, term uint64) {
	switch stored := p.disk.term; {
	case term < stored:
		r.failf("%s stores term %d after term %d", p.name, term, stored)
	case term > stored+1:
		r.w.event(p, "term raised by more than 1", "from %d to %d", stored, term)
	case term > stored:
		r.w.event(p, "term raised by 1", "to %d", term)
	}
}

func (r *simRaft) checkVote(p *simProcess, vote simVote) {
	if p.standby {
		r.failf("standby-election: %s votes for %s in term %d", p.name, vote.candidate, vote.term)
	}
	if r.votes[vote.term] == nil {
		r.votes[vote.term] = map[raft.ServerID]string{}
	}
	if earlier, ok := r.votes[vote.term][p.disk.id()]; ok && earlier != vote.candidate {
		r.failf("%s votes for %s and for %s in term %d", p.name, earlier, vote.candidate, vote.term)
	}
	if vote.term != p.disk.term {
		r.failf("%s votes in term %d while it is in term %d", p.name, vote.term, p.disk.term)
	}
	r.votes[vote.term][p.disk.id()] = vote.candidate
	r.w.event(p, "vote", "for %s in term %d", vote.candidate, vote.term)
}

// checkAppend checks the Log Matching Property.
func (r *simRaft) checkAppend(p *simProcess, entries []*raft.Log) {
	d, first := p.disk, entries[0].Index
	previous := r.entryOn(d, first-1)
	if first <= d.last() || previous == nil && first > max(1, d.snapshot.Index) {
		r.failf("%s stores entry %d, but its log ends at %d and its snapshot at %d", p.name, first, d.last(), d.snapshot.Index)
	}
	for _, stored := range entries {
		e := r.entries[simPosition{stored.Index, stored.Term}]
		switch {
		case stored.Term > d.term:
			r.failf("%s stores an entry of term %d while it is in term %d", p.name, stored.Term, d.term)
		case e == nil:
			e = r.create(p, stored, previous)
		case e.Type != stored.Type || !bytes.Equal(e.Data, stored.Data) || !e.AppendedAt.Equal(stored.AppendedAt):
			r.failf("%s stores a second entry with index %d and term %d", p.name, e.Index, e.Term)
		case e.previous != previous && e.Index > d.snapshot.Index:
			r.failf("%s stores entry %d of term %d after a different entry than its leader did", p.name, e.Index, e.Term)
		}
		previous = e
	}
}

// create records an entry that no disk has stored before, which means that p acts as the leader of the entry's term.
func (r *simRaft) create(p *simProcess, stored *raft.Log, previous *simEntry) *simEntry {
	e := &simEntry{Log: *stored, previous: previous}
	r.entries[simPosition{e.Index, e.Term}] = e
	if previous != nil { // skip the bootstrap entry, which every member writes without a leader
		e.config = previous.config
		r.checkLeader(p, e)
	}
	if e.Type == raft.LogConfiguration {
		e.config, e.servers = e, raft.DecodeConfiguration(e.Data)
		r.configs = append(r.configs, e)
		r.checkPromotions(p, e)
		r.w.event(p, "configuration created", "at entry %d with the voters %v", e.Index, e.voters())
	}
	return e
}

// checkLeader checks Election Safety and Leader Completeness.
func (r *simRaft) checkLeader(p *simProcess, e *simEntry) {
	if leader := r.leaders[e.Term]; leader == p.disk {
		return
	} else if leader != nil {
		r.failf("%s and %s both lead in term %d", leader.id(), p.disk.id(), e.Term)
	}
	r.leaders[e.Term] = p.disk
	votes := r.votes[e.Term]
	own, voted := votes[p.disk.id()]
	if !voted || !e.hasMajority(func(id raft.ServerID) bool { return votes[id] == own }) {
		r.failf("%s leads %v in term %d, but the stored votes are %v", p.name, e.voters(), e.Term, votes)
	}
	base := e.previous
	for base != nil && base.committedBy == 0 {
		base = base.previous
	}
	for _, c := range r.committed {
		if c.committedBy < e.Term && (base == nil || c.Index > base.Index) {
			r.failf("%s leads in term %d without the committed entry %d", p.name, e.Term, c.Index)
		}
	}
	r.w.event(p, "leader elected", "in term %d, at entry %d", e.Term, e.Index)
}

// checkDelete checks that a committed entry is deleted only if a snapshot covers it. A leader of an
// earlier term than the commit may still overwrite one (figure 8 of the Raft paper).
func (r *simRaft) checkDelete(p *simProcess, from, to uint64) {
	d := p.disk
	if from > d.first && to < d.last() {
		r.failf("%s deletes entries %d to %d from the middle of its log", p.name, from, to)
	}
	from, to = max(from, d.snapshot.Index+1, d.first), min(to, d.last())
	for index := from; index <= to; index++ {
		if e := r.entryOn(d, index); e.committedBy != 0 && e.committedBy <= d.term {
			r.failf("%s deletes the committed entry %d", p.name, index)
		}
	}
	if from <= to {
		r.w.event(p, "log truncated", "from entry %d to %d", from, to)
	}
}

func (r *simRaft) checkSnapshot(p *simProcess, meta raft.SnapshotMeta, data []byte) {
	e := r.commit(p, simPosition{meta.Index, meta.Term})
	if !slices.Equal(meta.Configuration.Servers, e.config.servers.Servers) {
		r.failf("%s has the members %v in its snapshot at %d, want %v", p.name, meta.Configuration, meta.Index, e.config.servers)
	}
	r.snapshotCount++
	if s := (simStoredSnapshot{p.name, meta.Index, data}); len(r.snapshots) < simKeptSnapshots {
		r.snapshots = append(r.snapshots, s)
	} else if i := r.w.dice.IntN(r.snapshotCount); i < simKeptSnapshots {
		r.snapshots[i] = s
	}
	if r.entryOn(p.disk, e.Index) == e {
		r.w.reach("snapshot taken")
	} else {
		r.w.event(p, "snapshot installed", "at entry %d of term %d", meta.Index, meta.Term)
	}
}

// observe records which entries the nodes have applied. It runs before each change to a disk, so it sees the disks as
// they were when the entries were applied.
func (r *simRaft) observe() {
	for _, m := range r.w.members {
		if p := m.process; p != nil {
			r.checkFollows(p)
			if mark := p.stores.Committed.Mark(); mark.Index > 0 {
				e := r.commit(p, simPosition{mark.Index, mark.Start.Term})
				if !r.holds(m.disk, e) {
					r.failf("%s has applied entry %d, which is not on its disk", p.name, e.Index)
				}
			}
		}
	}
}

func (r *simRaft) holds(d *simDisk, e *simEntry) bool {
	return d.snapshot.Index >= e.Index || r.entryOn(d, e.Index) == e
}

// commit checks State Machine Safety and durability for an entry that p treats as committed.
func (r *simRaft) commit(p *simProcess, at simPosition) *simEntry {
	e := r.entries[at]
	if e == nil {
		r.failf("%s commits entry %d of term %d, which no leader has created", p.name, at.index, at.term)
	}
	if e.committedBy != 0 {
		return e
	}
	var path []*simEntry
	base := e
	for ; base != nil && base.committedBy == 0; base = base.previous {
		base.committedBy, base.committedAt = p.disk.term, time.Now()
		path = append(path, base)
	}
	if len(r.committed) > 0 && base != r.lastCommitted() {
		last := r.lastCommitted()
		r.failf("%s commits entry %d of term %d, which conflicts with the committed entry %d of term %d",
			p.name, e.Index, e.Term, last.Index, last.Term)
	}
	slices.Reverse(path)
	r.committed = append(r.committed, path...)

	durable := func(id raft.ServerID) bool {
		return slices.ContainsFunc(r.disks, func(d *simDisk) bool { return d.id() == id && r.holds(d, e) })
	}
	// The leader computes the quorum from its latest configuration, which may be newer than the entry.
	if !slices.ContainsFunc(r.configs, func(c *simEntry) bool { return (c == e.config || c.Index > e.Index) && c.hasMajority(durable) }) {
		r.failf("%s commits entry %d, which is not durable on a majority of %v", p.name, e.Index, e.voters())
	}
	return e
}

// checkDigests checks that each recorded state is the result of the committed entries up to its
// index. Comparing only the members would miss a wrong state that a snapshot has replaced or spread.
func (r *simRaft) checkDigests() {
	r.observe()
	for _, e := range r.committed {
		if e.Index <= r.reference.AppliedIndex() || !e.reachesMachine() {
			continue
		}
		r.reference.Watch(func(s raftfsm.Step) { e.steps = append(e.steps, s) })
		e.applied, _ = r.reference.Apply(&e.Log).(*raftfsm.Applied)
		e.version = r.reference.Version()
		if err := e.decodeOperations(); err != nil {
			r.failf("entry %d: %v", e.Index, err)
		}
		if len(r.digests[e.Index]) == 0 {
			continue
		}
		want := r.reference.FullDigest().Sum
		for _, d := range r.digests[e.Index] {
			if d.sum != want {
				r.failf("the state of %s at entry %d differs from the result of the committed entries", d.member, e.Index)
			}
			r.w.reach("state compared")
		}
	}
}

// decodeOperations sets the time and the operations of an entry that has been applied.
func (e *simEntry) decodeOperations() error {
	if e.applied == nil {
		return nil
	}
	at, operations, err := raftfsm.DecodeEntry(e.Data)
	for i, o := range operations {
		guarded, err := simServices.DecodeGuarded(o.Command)
		if err != nil {
			return err
		}
		command, _ := raftfsm.Unguard(guarded)
		x := &simOperation{entry: e, origin: o.Origin, command: command, outcome: &e.applied.Outcomes[i]}
		x.repeatedInEntry = x.outcome.Index == e.Index && slices.ContainsFunc(e.operations, x.repeats)
		e.operations = append(e.operations, x)
	}
	e.at = at
	return err
}

// latestTerm returns the highest term that has had a leader.
func (r *simRaft) latestTerm() uint64 { return slices.Max(slices.Collect(maps.Keys(r.leaders))) }

// isStored reports whether the log of any member has the entry.
func (r *simRaft) isStored(e *simEntry) bool {
	return slices.ContainsFunc(r.w.members, func(m *simMember) bool {
		unsynced := entryAt(m.disk.unsynced, e.Index)
		return r.entryOn(m.disk, e.Index) == e || unsynced != nil && unsynced.Term == e.Term
	})
}
