package sns

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/pure/dedup"
	"holdfast.internal/pure/schedule"
)

// topic is a topic and its subscriptions.
type topic struct {
	header
	schedule.Slot
	group       target.Group // of an internal topic
	ids         map[SubscriptionID]*subscription
	directory   sorted.List[*subscription] // all, by protocol and endpoint; targets by ID
	receivers   sorted.List[*subscription] // the confirmed ones, by number
	unconfirmed sorted.List[*subscription] // the others, by the time when they are dropped
	holdings    []*holding                 // all, by owner
	filters     int                        // subscriptions that have a filter policy
	called      int                        // confirmed subscriptions whose copies are jobs
	jobs        *jobTable                  // nil before the first outbox
	dedup       dedup.Set
	fanOuts     []*fanOut               // publishes that wait for Pulses, oldest first
	archive     *archive                // nil: it never had an ArchivePolicy
	deleted     bool                    // it is in no list but holdings, and in State.deleted
	charged     [partCount]usage.Amount // what it has in State.usage
}

// header is what a topic is without its subscriptions. A copy of it stays good:
// what it refers to is replaced, never changed.
type header struct {
	key                TopicKey
	createdAt          Time
	lastSequence       uint64 // of the publishes of a FIFO topic
	lastNumber         uint64 // of a confirmed subscription
	attributes         attributes
	settings           topicSettings // what the attributes say
	tags               []Tag         // sorted by key
	dataProtection     string
	legacyPolicy       bool // see package semantics
	policyPredatesDeny bool // likewise
	counters           Counters
	unmatched          uint64           // events of an internal topic that matched no target
	fullQueues         []SubscriptionID // whose queue or other destination was at a storage limit after its latest copy
	fullOutboxes       []SubscriptionID // that had MaxSubscriptionJobs after their latest copy
	damaged            bool
}

// Counters count what has happened to a topic since it was made (SNS developer
// guide, "Monitoring topics using CloudWatch").
type Counters struct {
	Published     uint64 // accepted messages; duplicates are not
	PublishBytes  uint64
	Deduplicated  uint64 // publishes to a FIFO topic that were duplicates
	Delivered     uint64 // copies in the queues of subscriptions
	Failed        uint64 // copies that their queue did not take
	Redriven      uint64 // of those, copies in a dead-letter queue
	RedriveFailed uint64 // and copies that had one which did not take them
	Filtered      uint64 // copies that a filter policy kept back, for any reason
	// Of Filtered, by scope and reason:
	FilteredByAttributes, FilteredByBody            uint64
	FilteredNoAttributes, FilteredInvalidAttributes uint64
	FilteredInvalidBody                             uint64
	Deleted                                         uint64 // subscriptions
	Subscribed                                      uint64 // subscriptions that were made
	Texts                                           uint64 // publishes to subscriptions of sms, which are logged
}

// all are the counters in the order of their encoding.
func (c *Counters) all() [16]*uint64 {
	return [...]*uint64{
		&c.Published, &c.PublishBytes, &c.Deduplicated, &c.Delivered, &c.Failed, &c.Redriven, &c.RedriveFailed, &c.Filtered,
		&c.FilteredByAttributes, &c.FilteredByBody, &c.FilteredNoAttributes, &c.FilteredInvalidAttributes, &c.FilteredInvalidBody,
		&c.Deleted, &c.Subscribed, &c.Texts,
	}
}

// compare orders keys by account, then by name.
func (k TopicKey) compare(l TopicKey) int {
	return cmp.Or(strings.Compare(k.Account, l.Account), strings.Compare(k.Name, l.Name))
}

func newTopic(h header) *topic {
	t := &topic{
		header:      h,
		group:       groupOf(h.key),
		ids:         make(map[SubscriptionID]*subscription),
		directory:   sorted.New(byEndpoint),
		receivers:   sorted.New(func(a, b *subscription) int { return cmp.Compare(a.number, b.number) }),
		unconfirmed: sorted.New(byExpiry),
	}
	if t.isInternal() {
		t.directory = sorted.New(byID)
	}
	return t
}

func byExpiry(a, b *subscription) int {
	return cmp.Or(cmp.Compare(a.more.expires, b.more.expires), slices.Compare(a.id[:], b.id[:]))
}

// sound returns a topic that is not damaged.
func (s *State) sound(key TopicKey) (*topic, *Error) {
	t := s.topics[key]
	if t == nil {
		return nil, NoSuchTopic()
	}
	if t.damaged {
		return nil, damagedTopic()
	}
	return t, nil
}

func (s *State) insert(t *topic) {
	s.all.Set(t)
	if t.isInternal() {
		s.internal[t.key] = t
		return
	}
	s.topics[t.key] = t
	s.directory.Set(t)
	s.recountTopic(t)
}
