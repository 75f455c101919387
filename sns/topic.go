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
	group       target.Group // bus or schedule group; set only for an internal topic
	ids         map[SubscriptionID]*subscription
	directory   sorted.List[*subscription] // all subscriptions, sorted by protocol and endpoint (targets: by ID)
	receivers   sorted.List[*subscription] // confirmed subscriptions, sorted by number
	unconfirmed sorted.List[*subscription] // unconfirmed subscriptions, sorted by expiry time
	holdings    []*holding                 // all subscriptions, grouped and sorted by owner
	filters     int                        // number of subscriptions with a filter policy
	called      int                        // number of confirmed subscriptions with an external endpoint
	jobs        *jobTable                  // pending deliveries; nil until the first outbox is created
	dedup       dedup.Set
	fanOuts     []*fanOut               // unfinished fan-outs that wait for ticks, oldest first
	archive     *archive                // nil if the topic never had an ArchivePolicy
	deleted     bool                    // deleted, and referenced only by State.holdings and State.deleted
	charged     [partCount]usage.Amount // amounts currently charged for this topic in State.usage
}

// header is a topic without its subscriptions. A shallow copy is unaffected by later changes, because the values that
// it refers to are replaced, never modified.
type header struct {
	key                TopicKey
	createdAt          Time
	lastSequence       uint64 // sequence number of the latest publish; FIFO topics only
	lastNumber         uint64 // highest number assigned to a confirmed subscription
	attributes         attributes
	settings           topicSettings // parsed form of attributes
	tags               []Tag         // sorted by key
	dataProtection     string
	legacyPolicy       bool // the access policy has the semantics of earlier releases (see package semantics)
	policyPredatesDeny bool // the access policy was set before semantics.DenyVersion
	counters           Counters
	unmatched          uint64           // events of an internal topic that matched no target
	fullQueues         []SubscriptionID // subscriptions whose destination was at a storage limit after their latest copy
	fullOutboxes       []SubscriptionID // subscriptions that were at MaxSubscriptionJobs after their latest copy
	damaged            bool
}

// Counters are a topic's cumulative statistics (SNS developer guide, "Monitoring topics using CloudWatch").
type Counters struct {
	Published     uint64 // accepted messages, excluding duplicates
	PublishBytes  uint64
	Deduplicated  uint64 // publishes to a FIFO topic that were duplicates
	Delivered     uint64 // copies delivered to subscribed queues
	Failed        uint64 // copies that the subscribed queue rejected
	Redriven      uint64 // failed copies that were moved to a dead-letter queue
	RedriveFailed uint64 // failed copies that the dead-letter queue also rejected
	Filtered      uint64 // copies that a filter policy rejected, for any reason
	// The next five counters break Filtered down by scope and reason.
	FilteredByAttributes, FilteredByBody            uint64
	FilteredNoAttributes, FilteredInvalidAttributes uint64
	FilteredInvalidBody                             uint64
	Deleted                                         uint64 // subscriptions deleted
	Subscribed                                      uint64 // subscriptions created
	Texts                                           uint64 // messages for SMS subscriptions, which are only logged
}

// all returns pointers to the counters, in encoding order.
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

// sound looks up a topic, and returns an error if it is missing or damaged.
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
