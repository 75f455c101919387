package sns

// TopicCensus holds the statistics of one topic.
type TopicCensus struct {
	Topic              TopicKey
	Damaged            bool
	CreatedAt          Time
	Confirmed, Pending int // numbers of confirmed and unconfirmed subscriptions
	// Waiting counts the publishes whose fan-out is unfinished.
	Waiting int
	Archive *ArchiveCensus // nil if the topic never had an ArchivePolicy
	Counters
}

// Totals are the sums over all topics.
type Totals struct {
	Topics, Confirmed, Pending, Waiting int
	Damaged                             int // number of damaged topics
	Jobs                                int
	OldestDue                           Time // earliest due time of any pending delivery; 0 if there are none
}

// Census returns the statistics of all topics, sorted by key. It is read-only.
func (s *State) Census() []TopicCensus {
	census := make([]TopicCensus, 0, s.directory.Len())
	for t := range s.directory.All {
		census = append(census, t.census())
	}
	return census
}

func (t *topic) census() TopicCensus {
	return TopicCensus{
		Topic: t.key, Damaged: t.damaged, CreatedAt: t.createdAt, Confirmed: t.receivers.Len(), Pending: t.unconfirmed.Len(),
		Waiting: len(t.fanOuts), Archive: t.archiveCensus(), Counters: t.counters,
	}
}

// Receivers returns the number of confirmed subscriptions of a topic. It is read-only.
func (s *State) Receivers(key TopicKey) int {
	if t := s.topics[key]; t != nil {
		return t.receivers.Len()
	}
	return 0
}

// Totals returns the sums over all topics. It is read-only.
func (s *State) Totals() Totals {
	sum := Totals{Topics: s.directory.Len(), Jobs: s.jobs}
	for _, c := range s.JobCensus() {
		sum.OldestDue = earlier(sum.OldestDue, c.OldestDue)
	}
	for t := range s.directory.All {
		sum.Confirmed += t.receivers.Len()
		sum.Pending += t.unconfirmed.Len()
		sum.Waiting += len(t.fanOuts)
		if t.damaged {
			sum.Damaged++
		}
	}
	return sum
}

// Describe returns a topic's statistics and a page of its subscriptions, or false if the topic does not exist. Unlike
// ListSubscriptionsByTopic, it also works on a damaged topic. It is read-only.
func (s *State) Describe(key TopicKey, after SubscriptionPlace, limit int) (TopicCensus, ListSubscriptionsResult, bool) {
	t := s.topics[key]
	if t == nil {
		return TopicCensus{}, ListSubscriptionsResult{}, false
	}
	p := page{limit: limit}
	p.fill(t, &t.directory, after)
	return t.census(), p.result, true
}

// Add adds other to c.
func (c *Counters) Add(other Counters) {
	numbers := other.all()
	for i, n := range c.all() {
		*n += *numbers[i]
	}
}
