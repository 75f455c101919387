package raftfsm

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/raft"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var _ raft.BatchingFSM = (*Machine)(nil)

// Machine is the replicated state machine of one Raft group. Raft calls ApplyBatch, Apply, Snapshot and Restore from
// one goroutine. Other methods may be called from any goroutine.
//
// ApplyBatch takes mu once for a whole batch, and does the following for each entry:
//
//  1. It advances cluster time to the entry's time, unless that is earlier.
//  2. For each operation, it checks the session for a retry (see sessions), checks the preconditions (see Premises),
//     and runs the command. A failed operation does not affect the others.
//  3. It appends the bodies of a send to Bodies, and pins those of a receive. Callers fetch pinned bodies later,
//     outside the lock, so apply never reads from disk.
//  4. It adds the outcomes to the running digest. They contain codes and values but no error texts, which may differ
//     between releases.
//
// After releasing mu, it passes the batch's merged events to notify, which wakes long polls.
//
// Invariants: the same entries produce the same state, outcomes and digests on every replica, so no clock, flag, cache
// or map order may affect them, and new behavior is gated on the state version. Entries are applied in index order,
// cluster time never decreases, and body numbers increase by one.
//
// A panic in a service is deterministic, so exiting would stop every replica at the same entry. Instead, the command
// fails and its resource is taken out of service. An undecodable entry, or a panic in the machine's own bookkeeping,
// does exit the process, because no later state could be trusted.
//
// Lock order: mu comes before usage.mu and any lock inside Bodies. signatures.mu is a leaf. The Observer and View
// callbacks run under mu, and must not call the Machine. The atomic fields copy parts of the state for readers that
// must not wait for apply.
type Machine struct {
	services *Registry
	bodies   Bodies
	notify   func([]sqs.Event)

	apiURL       string               // see SetAPIURL
	runSigning   func(string, func()) // see SetSigningScheduler
	notifyTopics func([]sns.Event)    // may be nil
	observer     Observer             // may be nil
	jobsChanged  chan struct{}
	changed      []chan struct{} // one per service that is not built in; see Changed

	published atomic.Pointer[Settings] // copy of state.settings
	formed    chan struct{}            // closed once the settings have a cluster ID
	formedAt  atomic.Int64             // see BootstrapTime
	applied   atomic.Uint64            // copy of state.applied
	appliedAt atomic.Int64             // copy of state.now
	history   atomic.Pointer[History]  // copy of state.history, updated after each batch
	panics    atomic.Uint64
	lastPanic atomic.Pointer[PanicReport]
	watcher   atomic.Pointer[func(Step)]

	digests    atomic.Pointer[[]IndexedDigest] // result of Digests, updated after each batch
	identities atomic.Pointer[iam.State]       // copy of state.identities
	usage      totalUsage

	letPanic bool          // do not recover the panics of commands
	planted  func(Command) // test hook, called before a service's command to inject a panic

	receivers   receivers
	resources   sync.Map // ResourceKey to *Resource; caches existing resources; written only under mu
	signatures  signatures
	permissions permissions // used only by apply

	mu    sync.RWMutex
	state state

	// Scratch space that is reused for every entry. Only Raft's FSM goroutine uses it.
	entryIndex  uint64
	denialSteps int  // see fsm.Entry.DenialSteps
	throttled   bool // the current tick is a ThrottledTick
	names       interner
	entry       entryRoom
	premises    Premises
	contents    [][]byte
	events      []sqs.Event
	told        map[sqs.QueueKey]struct{} // queues for which a publish has already added an event in this batch
	topicEvents []sns.Event
	emitted     []any  // the current entry's events for the observer
	encoded     []byte // the current entry's encoded outcomes, the input to the digest
}

// state is everything that a snapshot contains, except message bodies.
type state struct {
	applied  uint64   // index of the last applied entry
	now      sqs.Time // cluster time of the last applied entry; never decreases
	lag      NoteLag
	nextBody uint64 // number of the next message body, starting at 1
	settings *Settings
	digest   runningDigest
	sessions sessions
	history  History

	services []fsm.State // in registry order
	// Shortcuts to the built-in elements of services, set by install.
	queues     *sqs.State
	topics     *sns.State
	identities *identityState

	confirmations []confirmation // outcomes of recent Confirmed commands, oldest first
	losses        loss.Ledger
}

// New calls Registry.NewMachine with the built-in services: SQS, SNS and IAM.
func New(bodies Bodies, notify func([]sqs.Event)) *Machine { return builtin.NewMachine(bodies, notify) }

// NewMachine returns an empty Machine, which has DefaultSettings until Form is applied. If notify is not nil, it is
// called outside the lock after each batch that produced queue events. It must not retain the slice.
func (r *Registry) NewMachine(bodies Bodies, notify func([]sqs.Event)) *Machine {
	m := &Machine{services: r.orBuiltin(), bodies: bodies, notify: notify, formed: make(chan struct{}), jobsChanged: make(chan struct{}, 1)}
	for range m.services.services[builtinCount:] {
		m.changed = append(m.changed, make(chan struct{}, 1))
	}
	m.install(state{nextBody: 1, settings: DefaultSettings().published(), services: m.services.emptyStates()})
	return m
}

// NotifyTopics sets a callback for topic events, which works like NewMachine's notify. Call it before the first entry
// is applied.
func (m *Machine) NotifyTopics(f func([]sns.Event)) { m.notifyTopics = f }

// WithoutRecovery disables the recovery of panics in commands, so that tests see them, and returns m. Call it before
// any other method.
func (m *Machine) WithoutRecovery() *Machine {
	m.letPanic = true
	return m
}

// install replaces the state with s. The caller holds mu or has exclusive access to m.
func (m *Machine) install(s state) {
	s.linkBuiltins()
	m.state = s
	m.identities.Store(s.identities.State)
	m.announce()
	m.applied.Store(s.applied)
	m.appliedAt.Store(int64(s.now))
	m.history.Store(new(s.history))
	m.publishDigests()
	m.receivers.restart(s.topics)
	m.cachePolicies()
	m.publishUsage()
}

// linkBuiltins points the fields of the built-in services at their entries in services.
func (s *state) linkBuiltins() {
	s.queues, s.topics = s.services[sqsIndex].(queueState).State, s.services[snsIndex].(topicState).State
	s.identities = s.services[iamIndex].(*identityState)
}

// announce publishes the state's settings to Settings. The caller holds mu or has exclusive access to m.
func (m *Machine) announce() {
	m.resources.Clear() // cached resources may be from another state, or have the old region in their ARNs
	m.published.Store(m.state.settings)
	for i := range m.state.services {
		m.notifyChanged(i)
	}
	select {
	case <-m.formed:
	default:
		if m.state.settings.ClusterID != "" {
			close(m.formed)
		}
	}
}

// View gives read-only access to the state for the duration of a call to Machine.View.
type View struct {
	state   *state
	machine *Machine
}

// Queues returns the SQS state, which the caller must not modify.
func (v View) Queues() *sqs.State { return v.state.queues }

// Topics returns the SNS state, which the caller must not modify.
func (v View) Topics() *sns.State { return v.state.topics }

// Now returns the cluster time of the last applied entry.
func (v View) Now() sqs.Time { return v.state.now }

// Settings returns the current replicated settings.
func (v View) Settings() Settings { return *v.state.settings }

// Body pins the content of a message so that it can be read at any later time. number and c come from a sqs.Received or
// sqs.Peeked. It returns false if this node lacks the body.
func (v View) Body(number uint64, c sqs.Copy) (Fetch, bool) { return v.machine.resolve(number, c) }

// Sessions returns the number of open client sessions.
func (v View) Sessions() int { return len(v.state.sessions.list) }

// Unacknowledged returns the number of results cached in all sessions.
func (v View) Unacknowledged() (n int) {
	for _, s := range v.state.sessions.list {
		n += len(s.kept)
	}
	return n
}

// Applied returns the index of the last applied entry.
func (v View) Applied() uint64 { return v.state.applied }

// View calls f with the state under the read lock, so views may run concurrently. v is invalid after f returns, and f
// must not call the Machine.
func (m *Machine) View(f func(v View)) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	f(View{&m.state, m})
}

// Settings returns the current replicated settings. It takes no lock.
func (m *Machine) Settings() Settings { return *m.published.Load() }

// Formed returns a channel that is closed once the cluster's settings are known, from applying Form or restoring a
// snapshot. Until then, Settings returns DefaultSettings.
func (m *Machine) Formed() <-chan struct{} { return m.formed }

// BootstrapTime returns when the cluster was created. Snapshots do not store that time, so the result is 0 unless this
// process applied the first command of the log.
func (m *Machine) BootstrapTime() sqs.Time { return sqs.Time(m.formedAt.Load()) }

// AppliedIndex returns the index of the last entry that the machine applied. Raft does not pass no-ops or barriers to
// the FSM, so this may trail Raft's own indexes even when the machine is up to date.
func (m *Machine) AppliedIndex() uint64 { return m.applied.Load() }

// AppliedTime is like View.Now, but takes no lock.
func (m *Machine) AppliedTime() sqs.Time { return sqs.Time(m.appliedAt.Load()) }

// NextBody returns the number that the next message body will get.
func (m *Machine) NextBody() uint64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.state.nextBody
}

// NextTick returns the cluster time at which a Tick next has work to do, or false if no work is scheduled.
func (m *Machine) NextTick() (next sqs.Time, ever bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, s := range m.active {
		if at, due := s.NextTick(); due && (!ever || at < next) {
			next, ever = at, true
		}
	}
	return next, ever
}

// Digests returns the running digests at the last 16 multiples of 4,096 entries, oldest first. Replicas whose digests
// differ at an index have diverged. There are none before RollingVersion, because older digests depend on the release
// that computed them. It takes no lock.
func (m *Machine) Digests() []IndexedDigest { return slices.Clone(*m.digests.Load()) }

// publishDigests updates the result of Digests. The caller holds mu or has exclusive access to m.
func (m *Machine) publishDigests() {
	var kept []IndexedDigest
	if m.state.settings.Version >= RollingVersion {
		kept = m.state.digest.kept
	}
	if published := m.digests.Load(); published == nil || !slices.Equal(*published, kept) {
		m.digests.Store(new(slices.Clone(kept)))
	}
}

// Panics returns the number of command panics recovered in this process.
func (m *Machine) Panics() uint64 { return m.panics.Load() }

// PanicReport describes a recovered panic in a command.
type PanicReport struct {
	Index   uint64       // log index of the entry
	Command string       // name of the command
	Queue   sqs.QueueKey // the damaged queue, or the account and name of another type of resource
	Value   string       // a runtime error's text, or just the type of any other value, which could contain message data
	Stack   string
}

// LastPanic returns the most recent command panic in this process, if any.
func (m *Machine) LastPanic() (PanicReport, bool) {
	if r := m.lastPanic.Load(); r != nil {
		return *r, true
	}
	return PanicReport{}, false
}

// interner is a fixed-size cache of short strings. It avoids allocating the names of busy queues for every command.
type interner struct{ slots [1024]string }

const maxInterned = 128 // bytes

// Intern implements fields.Interner.
func (i *interner) Intern(b []byte) string {
	if i == nil || len(b) > maxInterned {
		return string(b)
	}
	slot := &i.slots[xxhash.Sum64(b)%uint64(len(i.slots))]
	if *slot != string(b) {
		*slot = string(b)
	}
	return *slot
}
