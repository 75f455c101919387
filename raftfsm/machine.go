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

// Machine is the replicated state of one raft group. Raft calls ApplyBatch,
// Apply, Snapshot and Restore from one goroutine; everything else may be called
// from anywhere.
type Machine struct {
	services *Registry
	bodies   Bodies
	notify   func([]sqs.Event)

	apiURL       string            // see SetAPIURL
	notifyTopics func([]sns.Event) // may be nil
	observer     Observer          // may be nil
	jobsChanged  chan struct{}
	changed      []chan struct{} // one for each added service

	published atomic.Pointer[Settings] // == state.settings
	formed    chan struct{}            // closed when they are those of a cluster
	formedAt  atomic.Int64             // see BootstrapTime
	applied   atomic.Uint64            // == state.applied
	history   atomic.Pointer[History]  // == state.history, between batches
	panics    atomic.Uint64
	lastPanic atomic.Pointer[PanicReport]
	watcher   atomic.Pointer[func(Step)]

	digests    atomic.Pointer[[]IndexedDigest] // see Digests; between batches
	identities atomic.Pointer[iam.State]       // == state.identities
	usage      totalUsage

	letPanic bool          // do not recover the panics of commands
	planted  func(Command) // for tests of the recovery; called where a command is applied

	receivers   receivers
	resources   sync.Map // of ResourceKey, *Resource: those that exist and were asked for; written only under mu
	signatures  signatures
	permissions permissions // only while an entry is applied

	mu    sync.RWMutex
	state state

	// Room that is used again with every entry. Only the goroutine of raft's
	// calls touches it.
	entryIndex  uint64
	denialSteps int  // see fsm.Entry
	throttled   bool // the tick is a ThrottledTick
	names       interner
	entry       entryRoom
	premises    Premises
	contents    [][]byte
	events      []sqs.Event
	told        map[sqs.QueueKey]struct{} // queues that have an event of a publish
	topicEvents []sns.Event
	emitted     []any  // for the observer
	encoded     []byte // results, for the digest
}

// state is what a snapshot holds, bodies apart.
type state struct {
	applied  uint64   // index of the newest entry
	now      sqs.Time // of the newest entry; it never goes back
	lag      NoteLag
	nextBody uint64 // numbers begin at 1
	settings *Settings
	digest   runningDigest
	sessions sessions
	history  History

	services []fsm.State // in the order of the registry
	// The built-in ones among them, set by install.
	queues     *sqs.State
	topics     *sns.State
	identities *identityState

	confirmations []confirmation // the oldest first
	losses        loss.Ledger
}

// New is Registry.NewMachine for SQS, SNS and IAM.
func New(bodies Bodies, notify func([]sqs.Event)) *Machine { return builtin.NewMachine(bodies, notify) }

// NewMachine returns a Machine without queues, and with DefaultSettings until Form
// comes. It calls notify, if there is one, without its lock after every batch
// that had events; notify must not keep the slice.
func (r *Registry) NewMachine(bodies Bodies, notify func([]sqs.Event)) *Machine {
	m := &Machine{services: r.orBuiltin(), bodies: bodies, notify: notify, formed: make(chan struct{}), jobsChanged: make(chan struct{}, 1)}
	for range m.services.services[builtinCount:] {
		m.changed = append(m.changed, make(chan struct{}, 1))
	}
	m.install(state{nextBody: 1, settings: DefaultSettings().published(), services: m.services.emptyStates()})
	return m
}

// NotifyTopics has f called, as notify of New is, after every batch that had
// events of topics. It comes before the first entry.
func (m *Machine) NotifyTopics(f func([]sns.Event)) { m.notifyTopics = f }

// WithoutRecovery makes the panics of commands end the process, and returns m.
// It is for tests, which want to see them, and comes before all other calls.
func (m *Machine) WithoutRecovery() *Machine {
	m.letPanic = true
	return m
}

// install makes s the state. The caller holds the lock or is alone.
func (m *Machine) install(s state) {
	s.linkBuiltins()
	m.state = s
	m.identities.Store(s.identities.State)
	m.announce()
	m.applied.Store(s.applied)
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

// announce makes the settings of the state those that Settings returns. The caller
// holds the lock or is alone.
func (m *Machine) announce() {
	m.resources.Clear() // of another state, or with another region in their ARNs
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

// View is the state as it is during a call of Machine.View.
type View struct {
	state   *state
	machine *Machine
}

// Queues may be used for its reading methods only.
func (v View) Queues() *sqs.State { return v.state.queues }

// Topics may be used for its reading methods only.
func (v View) Topics() *sns.State { return v.state.topics }

// Now is the cluster time of the newest entry.
func (v View) Now() sqs.Time { return v.state.now }

// Settings are those that the next entry will find.
func (v View) Settings() Settings { return *v.state.settings }

// Body takes hold of the content of a message, with the number and the copy that
// Received or Peeked has, to be read at any time; false if
// the node does not have it.
func (v View) Body(number uint64, c sqs.Copy) (Fetch, bool) { return v.machine.resolve(number, c) }

// Sessions is the number of sessions that have not ended.
func (v View) Sessions() int { return len(v.state.sessions.list) }

// Unacknowledged is the number of results that sessions keep.
func (v View) Unacknowledged() (n int) {
	for _, s := range v.state.sessions.list {
		n += len(s.kept)
	}
	return n
}

// Applied is the index of the newest entry.
func (v View) Applied() uint64 { return v.state.applied }

// View calls f with the state, which stands still meanwhile and is invalid
// afterwards. Views may run beside each other; f must not call the Machine.
func (m *Machine) View(f func(v View)) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	f(View{&m.state, m})
}

// Settings are the replicated settings as of now. It takes no lock.
func (m *Machine) Settings() Settings { return *m.published.Load() }

// Formed is closed as soon as Settings are those of a cluster: when Form has been
// applied, or a snapshot restored. Before, they are DefaultSettings.
func (m *Machine) Formed() <-chan struct{} { return m.formed }

// BootstrapTime is when the cluster was created. It is not in snapshots, so it is known only if this
// process has applied the first command of the log, and 0 otherwise.
func (m *Machine) BootstrapTime() sqs.Time { return sqs.Time(m.formedAt.Load()) }

// AppliedIndex is the index of the newest entry that was really applied. Raft
// sends neither no-ops nor barriers here, so it may stay behind raft's own
// indexes while nothing is missing.
func (m *Machine) AppliedIndex() uint64 { return m.applied.Load() }

// NextBody is the number that the next body will get.
func (m *Machine) NextBody() uint64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.state.nextBody
}

// NextTick is the cluster time from which a Pulse has something to do; false
// means never, as things are.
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

// Digests are the running digests at the last 16 multiples of 4,096 entries,
// in order. Two replicas that differ at an index have different states. Before
// RollingVersion there are none: another program may have worked them out. It takes no lock.
func (m *Machine) Digests() []IndexedDigest { return slices.Clone(*m.digests.Load()) }

// publishDigests updates what Digests returns. The caller holds the lock or is alone.
func (m *Machine) publishDigests() {
	var kept []IndexedDigest
	if m.state.settings.Version >= RollingVersion {
		kept = m.state.digest.kept
	}
	if published := m.digests.Load(); published == nil || !slices.Equal(*published, kept) {
		m.digests.Store(new(slices.Clone(kept)))
	}
}

// Panics is the number of commands that panicked in this process.
func (m *Machine) Panics() uint64 { return m.panics.Load() }

// PanicReport tells where a command panicked.
type PanicReport struct {
	Index   uint64       // of the entry
	Command string       // its name
	Queue   sqs.QueueKey // or the account and name of another type of resource
	Value   string       // of a runtime error; of any other panic only its type, since it can hold message content
	Stack   string
}

// LastPanic is the newest panic of a command in this process.
func (m *Machine) LastPanic() (PanicReport, bool) {
	if r := m.lastPanic.Load(); r != nil {
		return *r, true
	}
	return PanicReport{}, false
}

// interner gives equal byte strings the same string, mostly. It remembers a
// bounded number of short ones, so that the names of busy queues are not
// allocated anew with every command.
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
