package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cluster/raftguard"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
	"holdfast.internal/wal"
)

// simReplica is a state machine whose behavior is recorded.
type simReplica struct {
	*raftfsm.Machine
	snapshots raft.SnapshotStore
	effects   simEffects

	dir    string // data directory; empty for an in-memory replica
	stores *store.Stores
}

// simEffects holds everything that applying an entry makes visible outside the state machine.
type simEffects struct {
	Outcomes    []raftfsm.Outcome
	Contents    []string // checksums of the returned message contents
	Steps       []raftfsm.Step
	QueueEvents []sqs.Event
	TopicEvents []sns.Event
	Emitted     []any
}

func newSimReplica() *simReplica {
	r := &simReplica{snapshots: raft.NewInmemSnapshotStore()}
	r.start(wal.NewBodies())
	return r
}

func (r *simReplica) start(bodies raftfsm.Bodies) {
	r.Machine = simServices.NewMachine(bodies, func(e []sqs.Event) { r.effects.QueueEvents = slices.Clone(e) })
	r.NotifyTopics(func(e []sns.Event) { r.effects.TopicEvents = slices.Clone(e) })
	r.Watch(func(s raftfsm.Step) { r.effects.Steps = append(r.effects.Steps, s) })
	r.Observe(r)
}

func (r *simReplica) Emitted(_ raftfsm.View, events []any) { r.effects.Emitted = events }
func (r *simReplica) Restored(raftfsm.View)                {}

func (r *simReplica) apply(entry *raft.Log) simEffects {
	r.effects = simEffects{}
	if applied, ok := r.Apply(entry).(*raftfsm.Applied); ok {
		r.effects.Outcomes = applied.Outcomes
	}
	for _, o := range r.effects.Outcomes {
		for _, fetch := range o.Bodies {
			r.effects.Contents = append(r.effects.Contents, simChecksum(fetch))
		}
	}
	return r.effects
}

func simChecksum(fetch raftfsm.Fetch) string {
	if fetch == nil {
		return "missing"
	}
	content, err := fetch()
	return fmt.Sprint(crc32.ChecksumIEEE(content), err)
}

// reads returns everything that clients, operators and workers can read from the state, keyed by a label.
func (r *simReplica) reads() map[string]any {
	reads := map[string]any{
		"settings": r.Settings(), "identities": r.Identities(), "history": r.History(),
		"applied": r.AppliedIndex(), "next body": r.NextBody(), "digests": r.Digests(),
	}
	queues, topics := []string{simScratchQueue}, []string{simScratchTopic}
	r.View(func(v raftfsm.View) {
		now, losses := v.Now(), v.Losses()
		reads["queues"], reads["queue totals"] = v.Queues().Census(now), v.Queues().Totals(now)
		reads["topics"], reads["topic totals"] = v.Topics().Census(), v.Topics().Totals()
		reads["pending deliveries"], reads["outboxes"] = v.Topics().Jobs(now, sns.JobQuery{Limit: 1000}, nil), v.Topics().JobCensus()
		reads["internal topics"] = slices.Concat(v.Topics().InternalTopics(target.Events), v.Topics().InternalTopics(target.Scheduler))
		reads["sessions"], reads["lag"] = []int{v.Sessions(), v.Unacknowledged()}, v.Lag()
		reads["drops"], reads["losses"] = v.DropTotals(), losses.Recent(now)
		for item := range v.Usage() { // omit memory usage, an estimate that may differ between replicas
			if item.Count > 0 {
				reads[fmt.Sprint("usage of ", item.Account, " in ", item.Kind.Name)] = []int{item.Count, item.Bodies}
			}
		}
		reads["mappings"], reads["alarms"] = lambda.Mappings(v), cloudwatch.Alarms(v)
		reads["functions"] = function.All(v)
		reads["alarm history"] = cloudwatch.History(v, cloudwatch.ListHistory{Account: simAccount, Limit: math.MaxInt})
		reads["buses"], reads["rules"] = slices.Collect(events.Buses(v, events.BusKey{})), slices.Collect(events.Rules(v, events.RuleKey{}))
		reads["groups"], reads["schedules"] = slices.Collect(scheduler.Groups(v, scheduler.GroupKey{})), slices.Collect(scheduler.Schedules(v, scheduler.Key{}))
		for _, q := range v.Queues().Census(now) {
			messages := slices.Collect(v.Queues().PeekAll(q.Queue, now))
			var contents []string
			for _, m := range messages[:min(len(messages), 20)] {
				fetch, _ := v.Body(m.Body, m.Copy)
				contents = append(contents, simChecksum(fetch))
			}
			queues = append(queues, q.Queue.Name)
			reads["messages of "+q.Queue.Name], reads["contents of "+q.Queue.Name] = messages, contents
		}
		for _, t := range v.Topics().Census() {
			topics = append(topics, t.Topic.Name)
		}
	})
	for _, name := range queues {
		resource := r.Resource(raftfsm.QueueResource(simQueueKey(name)))
		reads["cached queue "+name] = []any{resource.Exists, resource.LegacyPolicy, resource.PolicyPredatesDeny, resource.Premise(true)}
	}
	for _, c := range simReads(queues, topics) {
		outcome, _ := r.Read(0, c)
		reads[fmt.Sprintf("%T%v", c, c)] = outcome
		list, _ := outcome.Result.(sns.ListSubscriptionsResult)
		for _, s := range list.Subscriptions {
			reads[fmt.Sprint("subscription ", s.Subscription)], _ = r.Read(0, sns.GetSubscriptionAttributes{Topic: s.Topic, Subscription: s.Subscription})
		}
	}
	return reads
}

// missesTick reports whether a restored replica would fail to request a tick by the future time at. An earlier tick is
// fine, because the replica learns the configured time windows only with its next command. A tick that is already due
// is ignored: it may be for the cleanup of a deleted topic, which snapshots omit.
func (r *simReplica) missesTick(at sqs.Time) bool {
	var now sqs.Time
	r.View(func(v raftfsm.View) { now = v.Now() })
	next, ever := r.NextTick()
	return at > now && (!ever || next > at)
}

// reopen starts a new machine on the replica's data directory.
func (r *simReplica) reopen() (err error) {
	if err := r.close(); err != nil {
		return err
	}
	if r.stores, err = simOpenDataDir(r.dir, "n1"); err != nil {
		return err
	}
	r.snapshots = r.stores.Unpinned()
	r.start(r.stores.Bodies)
	return nil
}

func (r *simReplica) close() error {
	if stores := r.stores; stores != nil {
		r.stores = nil
		return stores.Close()
	}
	return nil
}

// store writes a snapshot at an index, as raft does.
func (r *simReplica) store(index uint64, write func(raft.SnapshotSink) error) error {
	sink, err := r.snapshots.Create(raft.SnapshotVersionMax, index, 1, raft.Configuration{}, 0, nil)
	if err != nil {
		return err
	}
	if err := write(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// readSnapshot passes the newest snapshot to read.
func (r *simReplica) readSnapshot(read func(meta *raft.SnapshotMeta, data io.ReadCloser) error) error {
	newest, err := raftguard.NewestSnapshot(r.snapshots)
	if err != nil {
		return err
	}
	meta, data, err := r.snapshots.Open(newest.ID)
	if err != nil {
		return err
	}
	return errors.Join(read(meta, data), data.Close())
}

// simReplay compares a state machine that applies every entry with one that is repeatedly restored from snapshots.
// Digests cannot replace this check: they hash the snapshot encoding, and so miss any state that it omits.
type simReplay struct {
	w        *simWorld
	random   *rand.Rand
	replayed *simReplica
	restored *simReplica
	lagging  *simReplica // installs the next snapshot taken by restored, then swaps roles with it

	restoredAt uint64
}

const (
	// simRestoresPerReplay is the approximate number of restores during the committed entries, and again during the
	// generated entries that follow.
	simRestoresPerReplay = 4

	// simKeptSnapshots is how many of the nodes' own snapshots are checked.
	simKeptSnapshots = 4

	// simRepeatedEntries is the number of generated entries that are appended to the committed log.
	simRepeatedEntries = 200
)

// simStoredSnapshot is a snapshot that a node has taken or installed.
type simStoredSnapshot struct {
	member string
	index  uint64
	data   []byte
}

// checkReplay replays the committed entries, both for the audit and to compare them with restored state machines. For a
// quarter of the seeds, the restored state machines use real data directories.
func (w *simWorld) checkReplay() {
	var entries []*simEntry
	var stored []simStoredSnapshot
	w.locked(func() {
		w.raft.checkDigests()
		entries = slices.DeleteFunc(slices.Clone(w.raft.committed), func(e *simEntry) bool { return !e.reachesMachine() })
		stored = slices.Clone(w.raft.snapshots)
	})
	p := &simReplay{w: w, random: w.random("replay"), replayed: newSimReplica(), restored: newSimReplica(), lagging: newSimReplica()}
	if p.random.IntN(4) == 0 {
		defer p.useDataDirs()()
	}
	audit := w.clients.audit.check(entries)
	var log []*raft.Log
	for _, e := range entries {
		log = append(log, &e.Log)
	}
	p.run(log, func(i int) {
		var next *simEntry
		if i+1 < len(entries) {
			next = entries[i+1]
		}
		audit.checkSuperseded(p.replayed.Machine, entries[i])
		audit.checkReads(p.replayed.Machine, entries[i], next)
		for _, s := range stored {
			if entries[i].Index <= s.index && (next == nil || s.index < next.Index) {
				p.checkStored(s)
			}
		}
	})
	audit.finish()
	p.run(p.repetitions(log), func(int) {})
	p.replayEnforced(log)
	if report, panicked := p.replayed.LastPanic(); panicked {
		w.failf("a command panicked: %+v", report)
	}
}

// useDataDirs moves the restored replicas to real data directories, and returns a function that removes them.
func (p *simReplay) useDataDirs() (remove func()) {
	dir, err := os.MkdirTemp("", "holdfast-sim") // not t.TempDir: the process exits without running cleanups
	p.must(err)
	for i, r := range []*simReplica{p.restored, p.lagging} {
		r.dir = filepath.Join(dir, fmt.Sprint(i))
		p.must(r.reopen())
	}
	p.w.reach("replay with real data directories")
	return func() { p.must(errors.Join(p.restored.close(), p.lagging.close(), os.RemoveAll(dir))) }
}

func (p *simReplay) must(err error) {
	if err != nil {
		p.w.failf("snapshot: at entry %d: %v", p.replayed.AppliedIndex(), err)
	}
}

// run applies entries to both machines, and calls applied after each.
func (p *simReplay) run(log []*raft.Log, applied func(i int)) {
	for i, entry := range log {
		if diff := simDiff(p.restored.apply(entry), p.replayed.apply(entry)); diff != "" {
			p.w.failf("snapshot: entry %d has another effect after a restore at entry %d: effects%s", entry.Index, p.restoredAt, diff)
		}
		applied(i)
		if p.random.IntN(len(log)) < simRestoresPerReplay || i == len(log)-1 {
			p.restore(log[i+1 : min(i+1+p.random.IntN(20), len(log))])
		}
	}
}

// restore takes a snapshot of p.restored, and persists it only after applying the entries in meanwhile. Then either
// that replica restarts from the snapshot, or p.lagging installs it.
func (p *simReplay) restore(meanwhile []*raft.Log) {
	from, index := p.restored, p.restored.AppliedIndex()
	snapshot, err := from.Snapshot()
	p.must(err)
	for _, entry := range meanwhile {
		from.apply(entry)
	}
	p.must(from.store(index, snapshot.Persist))
	snapshot.Release()
	switch {
	case p.random.IntN(2) == 0:
		p.restored, p.lagging = p.lagging, from
		p.must(from.readSnapshot(func(meta *raft.SnapshotMeta, data io.ReadCloser) error {
			return p.restored.store(index, func(sink raft.SnapshotSink) error {
				_, err := io.CopyN(sink, data, meta.Size)
				return err
			})
		}))
	case from.dir != "":
		p.must(from.reopen())
	default:
		from.start(wal.NewBodies())
	}
	p.must(p.restored.readSnapshot(func(_ *raft.SnapshotMeta, data io.ReadCloser) error { return p.restored.Restore(data) }))
	p.restoredAt = index
	p.compareReads(p.restored, "a snapshot")
}

func (p *simReplay) checkStored(s simStoredSnapshot) {
	r := newSimReplica()
	p.must(r.Restore(io.NopCloser(bytes.NewReader(s.data))))
	p.compareReads(r, "the snapshot of "+s.member)
}

func (p *simReplay) compareReads(r *simReplica, source string) {
	got, want := r.reads(), p.replayed.reads()
	got["digest"], want["digest"] = r.FullDigest(), p.replayed.FullDigest()
	var diffs []string
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if diff := simDiff(got[name], want[name]); diff != "" {
			diffs = append(diffs, name+diff)
		}
	}
	if at, ever := p.replayed.NextTick(); ever && r.missesTick(at) {
		diffs = append(diffs, fmt.Sprint("no tick is due by ", at))
	}
	if len(diffs) > 0 || len(got) != len(want) {
		p.w.failf("snapshot: %s at entry %d restores another state than the log gives: %s", source, p.replayed.AppliedIndex(), strings.Join(diffs, "; "))
	}
	p.w.reach("restored state compared with the log")
}

// repetitions generates entries that repeat the log's operations, with and without their sessions, at growing
// intervals. They cover what a run is too short for: every kind of deduplication and of expiry.
func (p *simReplay) repetitions(log []*raft.Log) (more []*raft.Log) {
	byKind := map[string][]raftfsm.Operation{}
	var kinds []string
	var now sqs.Time
	for _, entry := range log {
		if entry.Type != raft.LogCommand {
			continue
		}
		at, operations, _ := raftfsm.DecodeEntry(entry.Data)
		now = max(now, at)
		for _, o := range operations {
			c, _ := simServices.DecodeGuarded(o.Command)
			bare, _ := raftfsm.Unguard(c)
			kind := simServices.CommandName(bare)
			if byKind[kind] = append(byKind[kind], o); len(byKind[kind]) == 1 || len(byKind[kind])%50 == 0 {
				kinds = append(kinds, kind) // overweight the rare kinds of command
			}
		}
	}
	last := log[len(log)-1]
	for i := range simRepeatedEntries {
		now = now.Add(time.Duration(float64(10*time.Millisecond) * math.Pow(1.085, float64(i)))) // the intervals add up to about two weeks
		data := raftfsm.AppendEntryHeader(nil, p.replayed.Version(), now)
		for range 3 {
			o := oneOf(p.random, byKind[oneOf(p.random, kinds...)]...)
			data = raftfsm.AppendOperation(data, oneOf(p.random, o.Origin, raftfsm.Origin{}, raftfsm.Origin{}), o.Command)
		}
		more = append(more, &raft.Log{Index: last.Index + 1 + uint64(i), Term: last.Term, Data: data})
	}
	return more
}
