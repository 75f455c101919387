package sns

import "slices"

// CreateTopic makes a topic, or finds the one of that name. Attributes are
// from CanonicalTopicAttributes.
type CreateTopic struct {
	Topic                TopicKey
	Attributes           []Attribute
	Tags                 []Tag  // sorted by key (SortTags)
	DataProtectionPolicy string // empty: none
}

// sequenceBase is where a FIFO topic begins to count. Queues begin at 0, so a program
// that takes one number for the other fails here as it would at AWS.
const sequenceBase = 1_000_000_000_000_000_000

// Target implements Command.
func (c CreateTopic) Target() TopicKey { return c.Topic }

func (c CreateTopic) apply(s *State, at Moment) (Result, *Error) {
	given := attributes(c.Attributes)
	if err := ValidateTopicName(c.Topic.Name, given.value(FifoTopic) == "true"); err != nil {
		return nil, err
	}
	if s.topics[c.Topic] != nil {
		return s.createAgain(c)
	}
	if len(c.Tags) > MaxTags {
		return nil, tooManyTags()
	}
	if at.MaxTopics > 0 && s.countTopics(c.Topic.Account) >= at.MaxTopics {
		return nil, Refuse(TopicLimitExceeded, ReasonTooManyTopics, c.Topic.Account, at.MaxTopics)
	}
	h := header{key: c.Topic, createdAt: at.Now, tags: slices.Clone(c.Tags), dataProtection: c.DataProtectionPolicy}
	for _, a := range given {
		if a.Name != FifoTopic || a.Value == "true" { // false is as good as not given
			h.attributes = h.attributes.with(a.Name, a.Value)
		}
	}
	h.settings = h.attributes.topicSettings()
	h.notePolicySet(at.Version)
	if IsFIFO(c.Topic.Name) && at.Version >= 2 {
		h.lastSequence = sequenceBase
	}
	t := newTopic(h)
	s.insert(t)
	s.followArchivePolicy(t)
	return Done{}, nil
}

// countTopics counts those of an account, which stand together in the directory.
func (s *State) countTopics(account string) int {
	start := func(account string) int {
		return s.directory.Rank(&topic{header: header{key: TopicKey{Account: account}}})
	}
	return start(account+"\x00") - start(account)
}

// createAgain compares what the command says, and nothing else, with what holds
// now (AWS recordings test_create_topic_different_attrs,
// test_create_duplicate_topic_check_idempotency).
func (s *State) createAgain(c CreateTopic) (Result, *Error) {
	t, err := s.sound(c.Topic)
	if err != nil {
		return nil, err
	}
	for _, a := range c.Attributes {
		if t.shown(a.Name) != a.Value {
			return nil, Invalid(ReasonTopicExists).InAttributes()
		}
	}
	for _, tag := range c.Tags {
		if i, ok := findTag(t.tags, tag.Key); !ok || t.tags[i].Value != tag.Value {
			return nil, Invalid(ReasonTopicHasOtherTags)
		}
	}
	return Done{}, nil
}

// shown is the value of an attribute, with the defaults of those that are always
// there.
func (t *topic) shown(name AttributeName) string {
	value := t.attributes.value(name)
	fifo := IsFIFO(t.key.Name)
	if value == "" && (name == FifoTopic && !fifo || name == ContentBasedDeduplication && fifo) {
		return "false"
	}
	return value
}
