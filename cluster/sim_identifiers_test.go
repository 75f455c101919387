package cluster

import (
	"cmp"
	"fmt"
	"sync"

	"holdfast.internal/jepsen/history"
	"holdfast.internal/sqs"
)

// simIdentifiers checks that no identifier, such as a message ID, is used for two different things. A cluster shares
// one instance with all clusters that are restored or recovered from it.
type simIdentifiers struct {
	mu     sync.Mutex
	named  map[string]string // the thing that each identifier refers to
	reused error             // the first violation
}

func newSimIdentifiers() *simIdentifiers { return &simIdentifiers{named: map[string]string{}} }

func (s *simIdentifiers) note(identifier, thing string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first, known := s.named[identifier]; known && first != thing && s.reused == nil {
		s.reused = fmt.Errorf("identifier reused: %s names both %s and %s", identifier, first, thing)
	}
	s.named[identifier] = thing
}

func (s *simIdentifiers) err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reused
}

func (s *simIdentifiers) noteSequence(queueOrTopic string, sequence history.Sequence, messageID string) {
	if sequence != "" {
		s.note(fmt.Sprintf("SequenceNumber %s of %s", sequence, queueOrTopic), "message "+messageID)
	}
}

// noteDelivery records the identifiers of message d, which operation o received with receipt r.
func (s *simIdentifiers) noteDelivery(l *simLoad, o history.Operation, d history.Delivery, r sqs.Receipt) {
	name, _ := history.ParseBody(d.Body) // the checkers report a corrupt body
	body := fmt.Sprintf("body %s.%d.%d", name.Run, name.Process, name.Counter)
	s.note(fmt.Sprintf("receipt %d/%d of queue %s", r.Incarnation, r.Sequence, o.Queue), body)
	// docs/formats.md documents this exception: a topic message that a recovery found in an uncommitted entry may reuse
	// the MessageId and SequenceNumber of a lost message.
	if l.recovered && o.Kind == history.Collect && name.Run != l.name {
		return
	}
	s.note("MessageId "+d.MessageID, body)
	s.noteSequence(cmp.Or(o.Topic, o.Queue), d.Sequence, cmp.Or(d.PublishID, d.MessageID))
}
