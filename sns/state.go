package sns

import (
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/schedule"
)

// State holds all topics of one Raft group. It is not safe for concurrent use, except that methods documented as
// read-only may run concurrently with each other.
type State struct {
	now        Time  // time of the latest command
	rules      Rules // rules passed with the latest command; zero before the first
	topics     map[TopicKey]*topic
	directory  sorted.List[*topic]   // the entries of topics, sorted by key
	internal   map[TopicKey]*topic   // event buses and schedule groups
	all        sorted.List[*topic]   // SNS topics and internal topics, sorted by key
	holdings   sorted.List[*holding] // subscriptions grouped by owner, sorted by account and topic
	archiving  sorted.List[*topic]   // topics that have an archive, sorted by key
	schedule   schedule.Schedule[*topic]
	unfinished []*topic // topics with unfinished fan-outs, in the order in which ticks serve them
	deleted    []*topic // deleted topics that sweep has yet to clean up; not in snapshots
	tokens     map[Token]confirmation
	sms        []smsAttributes   // sorted by account
	texts      map[string]string // interned strings that subscriptions share; never iterated
	events     []Event           // events emitted by the current command
	outgoing   Copy              // reused by deliverCopy
	working    TopicKey          // topic that a tick, ReportAttempts or a nested publish is processing
	steps      int               // step budget per log entry; MaxSteps except in tests
	entry      uint64            // index of the current log entry
	left       int               // steps remaining in the current log entry
	checkSteps int               // steps that the current command has spent checking for full destinations

	jobs      int // number of pending deliveries in all topics
	jobLimits jobLimits
	redrives  []*Outbox  // outboxes with a running redrive, in any order
	policy    *JobPolicy // most recently used delivery policy, cached because most subscriptions share it
	revision  uint64
	changed   sorted.List[*Outbox] // changed outboxes, sorted by revision

	// lastDeletedJob is the highest job number of any deleted internal topic. A new internal topic continues from it,
	// because its targets can have the same IDs, and a late report must not complete an unrelated delivery.
	lastDeletedJob uint64
	// blockedTurns counts consecutive fan-out turns in which a topic made no progress, and blockedAt is the time of
	// the latest. They affect only NextTick, so they are not in snapshots.
	blockedTurns int
	blockedAt    Time

	usage usage.Ledger // derived from the rest of the state, so not in snapshots
}

// New returns a State without topics.
func New() *State {
	byKey := func(a, b *topic) int { return a.key.compare(b.key) }
	return &State{
		topics:    make(map[TopicKey]*topic),
		directory: sorted.New(byKey),
		internal:  make(map[TopicKey]*topic),
		all:       sorted.New(byKey),
		archiving: sorted.New(byKey),
		schedule:  schedule.New(byKey),
		holdings:  sorted.New(byHolder),
		tokens:    make(map[Token]confirmation),
		texts:     make(map[string]string),
		steps:     MaxSteps,
		jobLimits: jobLimits{total: MaxJobs, perSubscription: MaxSubscriptionJobs},
		changed:   sorted.New(byRevision),
	}
}

// Apply executes one command. An error is part of the replicated outcome just like a result, and a rejected command
// changes nothing that a client could see. The events are valid until the next call.
func (s *State) Apply(at Moment, c Command) (Result, []Event, *Error) {
	s.setTime(&at)
	result, err := c.apply(s, at)
	if t := s.topics[c.Target()]; t != nil {
		s.recountTopic(t)
	}
	return result, s.events, err.bounded()
}

// setTime prepares for a command. It keeps time from going backwards, which time windows rely on, and resets the step
// budget at the first command of a log entry. A snapshot never splits an entry, so it need not store the budget.
func (s *State) setTime(at *Moment) {
	if at.Index == 0 || at.Index != s.entry {
		s.entry, s.left = at.Index, s.steps
	}
	s.now = max(s.now, at.Now)
	at.Now = s.now
	s.rules = at.Rules
	s.sweep(sweptByCommand)
	s.events, s.checkSteps = s.events[:0], 0
}

// HasTopics reports whether any topic exists. It is read-only.
func (s *State) HasTopics() bool { return s.directory.Len() > 0 }

// Has reports whether a topic with that key exists. It is read-only.
func (s *State) Has(key TopicKey) bool { return s.topics[key] != nil }

// maxTexts bounds the intern table State.texts, which also retains strings that no subscription uses any more.
const maxTexts = 4096

// intern returns a shared string that is equal to text.
func (s *State) intern(text string) string {
	if shared, ok := s.texts[text]; ok {
		return shared
	}
	if len(s.texts) == maxTexts {
		clear(s.texts)
	}
	s.texts[text] = text
	return text
}
