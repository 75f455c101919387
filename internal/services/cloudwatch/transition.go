package cloudwatch

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"iter"
	"slices"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Notification is the SNS message that a transition publishes to the topics configured for the new state.
type Notification struct{ Subject, Message string }

// Transition is a change of an alarm's state. Its reason and notification describe the alarm at Revision, including the
// old state, so the transition applies only to that revision.
type Transition struct {
	Key
	Revision uint64
	// WindowEnd is the end of the evaluated window. A window causes at most one transition, even if
	// the next leader evaluates it again with different datapoints.
	WindowEnd    clustertime.Time
	Status       Status
	Notification Notification // unused if the transition triggers no action
}

type (
	// RecordTransitions applies the transitions of an evaluation, and skips those that are stale, so
	// it is idempotent. It returns Recorded. It is exempt from backpressure and its publishes are urgent,
	// because alarms matter most when a cluster is in trouble, and each has at most one transition a minute.
	RecordTransitions struct{ Transitions []Transition }
	// Recorded is the result of RecordTransitions.
	Recorded struct {
		Applied int
		Left    int // trailing transitions left unprocessed because topic policy checks used up the step budget
	}
	// SetAlarmState applies a transition requested by a client, ignoring its WindowEnd. It fails with Stale if the
	// alarm's revision has changed.
	SetAlarmState struct{ Transition }
)

// Limits on the work and the size of one RecordTransitions command. Package sns limits the fan-out.
const (
	maxBatchTransitions = 32
	maxBatchSize        = 256 << 10
)

// Batches splits transitions into commands. Propose them one at a time, so that each gets its own log entry.
func Batches(transitions []Transition) iter.Seq[RecordTransitions] {
	return func(yield func(RecordTransitions) bool) {
		first, size := 0, 0
		for i, t := range transitions {
			size += t.Status.size() + len(t.Notification.Message)
			if end := i + 1; end == len(transitions) || end-first == maxBatchTransitions || size >= maxBatchSize {
				if !yield(RecordTransitions{transitions[first:end]}) {
					return
				}
				first, size = end, 0
			}
		}
	}
}

func (s *State) recordTransitions(e fsm.Entry, c RecordTransitions) (r Recorded) {
	before := e.DenialSteps()
	for i, t := range c.Transitions {
		if e.DenialSteps()-before >= sns.MaxSteps {
			r.Left = len(c.Transitions) - i
			break
		}
		if a := s.find(t.Key); a != nil && a.Revision == t.Revision && a.WindowEnd < t.WindowEnd && a.Status.Value != t.Status.Value {
			next := s.withStatus(e, *a, t)
			s.emitOrHold(e, next, stateChangeOf(a, next))
			s.transition(e, a, next, t.Notification, true)
			r.Applied++
		}
	}
	return r
}

func (s *State) setState(e fsm.Entry, t Transition) error {
	switch a := s.find(t.Key); {
	case a == nil:
		return &Error{Code: NotFound}
	case a.Revision != t.Revision:
		return &Error{Code: Stale}
	case a.Status.Value != t.Status.Value:
		t.WindowEnd = a.WindowEnd
		next := s.withStatus(e, *a, t)
		if err := s.emitRequested(e, stateEvent(next, stateChangeOf(a, next))); err != nil {
			return err
		}
		s.transition(e, a, next, t.Notification, false)
	}
	return nil
}

// withStatus returns the next revision of an alarm, which is not stored yet.
func (s *State) withStatus(e fsm.Entry, a Alarm, t Transition) *Alarm {
	a.Status, a.StateUpdated, a.WindowEnd, a.Revision = t.Status, e.Now(), t.WindowEnd, s.nextRevision()
	return &a
}

// transition stores an alarm with its new state, and runs that state's actions. A failed action does not undo the change.
func (s *State) transition(e fsm.Entry, old, a *Alarm, n Notification, urgent bool) {
	s.history.add(e.Version(), HistoryItem{Key: a.Key, Time: e.Now(), Event: StateChanged, Old: old.Status, New: a.Status})
	s.store(a)
	if a.ActionsEnabled {
		s.runActions(e, a, n, urgent)
	}
}

func (s *State) runActions(e fsm.Entry, a *Alarm, n Notification, urgent bool) {
	var notified []sns.TopicKey
	for _, action := range a.Actions(a.Status.Value) {
		arn, _ := arns.Parse(action)
		topic := sns.TopicKey{Account: a.Account, Name: arn.Resource}
		if slices.Contains(notified, topic) {
			continue
		}
		notified = append(notified, topic)
		item := HistoryItem{Key: a.Key, Time: e.Now(), Event: ActionSucceeded, Action: action}
		if err, failed := errors.AsType[*sns.Error](publish(e, a, topic, n, urgent)); failed {
			item.Event, item.Failure = ActionFailed, string(err.Code)
		}
		s.history.add(e.Version(), item)
	}
}

// publish publishes the notification of an alarm's latest transition. Its error is an *sns.Error.
func publish(e fsm.Entry, a *Alarm, topic sns.TopicKey, n Notification, urgent bool) error {
	if e.Denies(a.Sender(e.ARNs()), fsm.ResourceID{Type: fsm.Topic, Account: topic.Account, Name: topic.Name}) {
		return &sns.Error{Code: sns.AuthorizationError}
	}
	m := sns.Message{TopicARN: e.ARNs().Topic(topic), Subject: n.Subject, Text: []byte(n.Message)}
	m.ID, m.Unfit = messageID(a, m.TopicARN), !sqs.ValidText(m.Text)
	if sns.IsFIFO(topic.Name) {
		group := sha256.Sum256([]byte(a.ARN(e.ARNs())))
		m.GroupID, m.DeduplicationID = hex.EncodeToString(group[:]), m.ID.String()
	}
	entry := sns.PublishEntry{MessageID: m.ID, Size: len(m.Text), GroupID: m.GroupID, DeduplicationID: m.DeduplicationID}
	_, err := e.Apply(sns.PublishBatch{Topic: topic, Entries: []sns.PublishEntry{entry}, Single: true, Urgent: urgent}, sns.AppendMessage(nil, &m))
	return err
}

// messageID derives a version 8 UUID that is unique to an alarm's latest transition and a topic.
func messageID(a *Alarm, topicARN string) sns.MessageID {
	seed := binary.BigEndian.AppendUint64([]byte(topicARN), a.Revision)
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(seed, uint64(a.StateUpdated)))
	id := sns.MessageID(sum[:])
	id[6], id[8] = id[6]&0x0f|0x80, id[8]&0x3f|0x80
	return id
}
