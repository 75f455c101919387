package sns

import (
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/schedule"
)

// State holds all topics of one raft group. It is not safe for concurrent use; but
// what its methods say to be reading may go on at the same time.
type State struct {
	now        Time  // of the latest command
	rules      Rules // of the latest command; zero before the first
	topics     map[TopicKey]*topic
	directory  sorted.List[*topic]   // the same, by key
	internal   map[TopicKey]*topic   // event buses and schedule groups
	all        sorted.List[*topic]   // topics and internal ones, by key
	holdings   sorted.List[*holding] // who has subscribed to what, by account and topic
	archiving  sorted.List[*topic]   // those that have an archive, by key
	schedule   schedule.Schedule[*topic]
	unfinished []*topic // with publishes that wait for Pulses; the next one first
	deleted    []*topic // that have left something behind (sweep); in no encoding
	tokens     map[Token]confirmation
	sms        []smsAttributes   // by account
	texts      map[string]string // that many subscriptions have; never walked over
	events     []Event           // of the command at hand
	outgoing   Copy              // reused by deliverCopy
	working    TopicKey          // which Pulse, ReportAttempts or a nested publish is at
	steps      int               // what one entry may do: MaxSteps, but in tests
	entry      uint64            // index of the one at hand
	left       int               // of its steps
	checkSteps int               // that the command at hand has spent on full destinations

	jobs      int // of all topics
	jobLimits jobLimits
	redrives  []*Outbox  // whose redrive runs, in any order
	policy    *JobPolicy // the last that was needed: most subscriptions have the same
	revision  uint64
	changed   sorted.List[*Outbox] // by revision

	// lastDeletedJob is the highest job number of a deleted internal topic. A new one continues from
	// it, because its targets can have the same IDs, and a late report must not end another job.
	lastDeletedJob uint64
	// blockedTurns counts consecutive turns in which a bus could only wait, the latest at blockedAt.
	// They affect only NextTick, so they are in no encoding.
	blockedTurns int
	blockedAt    Time

	usage usage.Ledger // derived, so in no encoding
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

// Apply executes one command. Its refusal is as much a part of the replicated
// outcome as its result; a command that is refused has changed nothing that a
// client could see. The events are valid until the next call.
func (s *State) Apply(at Moment, c Command) (Result, []Event, *Error) {
	s.setTime(&at)
	result, err := c.apply(s, at)
	if t := s.topics[c.Target()]; t != nil {
		s.recountTopic(t)
	}
	return result, s.events, err.bounded()
}

// setTime keeps time from going back, on which windows depend, and begins an entry
// with its first command. (An entry is never in two parts with a snapshot between
// them, so its steps are in none.)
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

// HasTopics reports whether there is any topic. It only reads.
func (s *State) HasTopics() bool { return s.directory.Len() > 0 }

// Has reports whether there is a topic of that key. It only reads.
func (s *State) Has(key TopicKey) bool { return s.topics[key] != nil }

// maxTexts bounds State.texts, in which those stay, too, that no subscription has any
// more.
const maxTexts = 4096

// intern returns a text that is equal to the given one and shared with others.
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
