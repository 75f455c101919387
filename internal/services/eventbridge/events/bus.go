package events

import (
	"cmp"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/eventformat"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// DefaultBus is the name of the bus that every account has.
const DefaultBus = eventformat.DefaultBus

// BusKey identifies an event bus.
type BusKey struct{ Account, Name string }

// ARN returns the ARN of the bus.
func (k BusKey) ARN(scope arns.Scope) string { return arn(scope, k.Account, "event-bus/"+k.Name) }

func arn(scope arns.Scope, account, resource string) string {
	return "arn:" + scope.Partition.String() + ":events:" + scope.Region + ":" + account + ":" + resource
}

// ResourceID names the bus for authorization.
func (k BusKey) ResourceID() fsm.ResourceID {
	return fsm.ResourceID{Type: BusType, Account: k.Account, Name: k.Name}
}

// Topic returns the internal topic that delivers the bus's events.
func (k BusKey) Topic() sns.TopicKey {
	return sns.TopicKey{Account: k.Account, Name: target.TopicName(Name, k.Name)}
}

func (k BusKey) compare(other BusKey) int {
	return cmp.Or(cmp.Compare(k.Account, other.Account), cmp.Compare(k.Name, other.Name))
}

// BusConfig is the part of a bus that UpdateBus replaces. It is stored and returned to clients, but has no effect.
type BusConfig struct {
	Description         string
	KMSKey              string
	DeadLetterARN       string // AWS uses this queue for events that cannot be decrypted
	LogDetail, LogLevel string
}

// Bus is an event bus. Its tags are shared with the state, and must not be changed.
type Bus struct {
	BusKey
	BusConfig
	Tags              []policy.Tag     // sorted by key
	Created, Modified clustertime.Time // on the default bus, Created is always 0 and Modified is 0 until an update
	Rules             int              // number of rules on the bus

	// Missed counts occurrences of the bus's scheduled rules that were skipped because an earlier occurrence fired
	// late.
	Missed   uint64
	LastMiss clustertime.Time
}

type (
	// CreateBus creates a bus.
	CreateBus struct {
		BusKey
		Config BusConfig
		Tags   []policy.Tag
	}
	// UpdateBus replaces a bus's configuration, except for the fields selected by the Keep flags. It returns the Bus.
	UpdateBus struct {
		BusKey
		Config                                   BusConfig
		KeepDescription, KeepDeadLetter, KeepLog bool
	}
	// DeleteBus deletes a bus that has no rules. It does nothing if the bus does not exist.
	DeleteBus struct{ BusKey }
	// TagBus sets and removes tags.
	TagBus struct {
		BusKey
		TagChange
	}
)

// TagChange sets tags, and then removes tags.
type TagChange struct {
	Set    []policy.Tag
	Remove []string
}

func (c TagChange) applyTo(old []policy.Tag) ([]policy.Tag, error) {
	tags := fsm.MergeTags(old, c.Set, c.Remove)
	if len(tags) > MaxTags {
		return nil, &Error{TooManyTags}
	}
	return tags, nil
}

// bus returns a bus, or the error BusNotFound.
func (s *State) bus(key BusKey) (Bus, error) {
	if b, ok := s.buses.Find(Bus{BusKey: key}); ok {
		return b, nil
	}
	if key.Name == DefaultBus {
		return Bus{BusKey: key}, nil
	}
	return Bus{}, &Error{BusNotFound}
}

// storeBus adds or replaces a bus. A default bus is stored only while it is in use, so that an unused default bus does
// not block deleting its account or changing the region.
func (s *State) storeBus(b Bus) {
	s.removeBus(b.BusKey)
	if b.Name == DefaultBus && b.Rules == 0 && len(b.Tags) == 0 && b.BusConfig == (BusConfig{}) {
		return
	}
	s.addBus(b)
}

func (s *State) addBus(b Bus) {
	s.buses.Set(b)
	s.usage.Add(b.Account, kindBuses, b.amount())
}

func (s *State) removeBus(key BusKey) {
	if b, stored := s.buses.Find(Bus{BusKey: key}); stored {
		s.buses.Remove(b)
		s.usage.Add(b.Account, kindBuses, b.amount().Times(-1))
	}
}

// customBuses returns an account's buses other than the default bus.
func (s *State) customBuses(account string) (buses []Bus) {
	for b := range s.buses.From(Bus{BusKey: BusKey{Account: account}}) {
		if b.Account != account {
			break
		}
		if b.Name != DefaultBus {
			buses = append(buses, b)
		}
	}
	return buses
}

func (s *State) createBus(c CreateBus, now clustertime.Time) error {
	if _, err := s.bus(c.BusKey); err == nil {
		return &Error{BusExists}
	}
	if len(s.customBuses(c.Account)) >= MaxBuses {
		return &Error{TooManyBuses}
	}
	tags, err := TagChange{Set: c.Tags}.applyTo(nil)
	if err != nil {
		return err
	}
	s.storeBus(Bus{BusKey: c.BusKey, BusConfig: c.Config, Tags: tags, Created: now, Modified: now})
	return nil
}

func (s *State) updateBus(c UpdateBus, now clustertime.Time) (any, error) {
	b, err := s.bus(c.BusKey)
	if err != nil {
		return nil, err
	}
	if c.KeepDescription {
		c.Config.Description = b.Description
	}
	if c.KeepDeadLetter {
		c.Config.DeadLetterARN = b.DeadLetterARN
	}
	if c.KeepLog {
		c.Config.LogDetail, c.Config.LogLevel = b.LogDetail, b.LogLevel
	}
	b.BusConfig, b.Modified = c.Config, now
	s.storeBus(b)
	return b, nil
}

func (s *State) deleteBus(e fsm.Entry, c DeleteBus) error {
	b, exists := s.buses.Find(Bus{BusKey: c.BusKey})
	switch {
	case c.Name == DefaultBus:
		return &Error{IsDefaultBus}
	case !exists:
		return nil
	case b.Rules > 0:
		return &Error{BusHasRules}
	}
	if _, err := e.Apply(sns.DeleteInternalTopic{Topic: b.Topic()}); err != nil {
		return &Error{Internal}
	}
	e.Invalidate(b.ResourceID())
	s.removeBus(b.BusKey)
	return nil
}

func (s *State) tagBus(e fsm.Entry, c TagBus) error {
	b, err := s.bus(c.BusKey)
	if err != nil {
		return err
	}
	if b.Tags, err = c.applyTo(b.Tags); err != nil {
		return err
	}
	e.Invalidate(b.ResourceID())
	s.storeBus(b)
	return nil
}
