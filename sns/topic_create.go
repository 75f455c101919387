package sns

import "slices"

// CreateTopic creates a topic, or succeeds if a matching one exists. Attributes must come from
// CanonicalTopicAttributes.
type CreateTopic struct {
	Topic                TopicKey
	Attributes           []Attribute
	Tags                 []Tag  // sorted by key (SortTags)
	DataProtectionPolicy string // empty: none
}

// sequenceBase is where a FIFO topic's sequence numbers start. Queue sequence numbers start at 0, so an application
// that confuses the two fails here as it would on AWS.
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
		if a.Name != FifoTopic || a.Value == "true" { // FifoTopic=false is the default, so it is not stored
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

// countTopics returns the number of an account's topics, which are contiguous in s.directory.
func (s *State) countTopics(account string) int {
	start := func(account string) int {
		return s.directory.Rank(&topic{header: header{key: TopicKey{Account: account}}})
	}
	return start(account+"\x00") - start(account)
}

// createAgain handles a CreateTopic for an existing topic. Only the attributes and tags in the command must match (AWS
// recordings test_create_topic_different_attrs, test_create_duplicate_topic_check_idempotency).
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

// shown returns the value of an attribute, filling in the default "false" for FifoTopic and ContentBasedDeduplication.
func (t *topic) shown(name AttributeName) string {
	value := t.attributes.value(name)
	fifo := IsFIFO(t.key.Name)
	if value == "" && (name == FifoTopic && !fifo || name == ContentBasedDeduplication && fifo) {
		return "false"
	}
	return value
}
