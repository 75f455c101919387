package raftfsm

import (
	"crypto/sha256"
	"encoding/binary"
	"strings"
	"sync"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// ResourceKey names a queue, a topic or, if it comes from KeyOf, a resource of any type.
type ResourceKey struct {
	Account, Name string
	Topic         bool // use ID to tell all types apart

	other fsm.ResourceType // zero for queues and topics, so that each resource has one key
}

// KeyOf returns the key of a resource.
func KeyOf(id fsm.ResourceID) ResourceKey {
	if id.Type == fsm.Topic {
		return ResourceKey{Account: id.Account, Name: id.Name, Topic: true}
	}
	return ResourceKey{Account: id.Account, Name: id.Name, other: id.Type}
}

// ID is the inverse of KeyOf.
func (k ResourceKey) ID() fsm.ResourceID {
	if k.Topic {
		k.other = fsm.Topic
	}
	return fsm.ResourceID{Type: k.other, Account: k.Account, Name: k.Name}
}

// QueueResource is the key of a queue.
func QueueResource(k sqs.QueueKey) ResourceKey { return KeyOf(queueID(k)) }

// TopicResource is the key of a topic.
func TopicResource(k sns.TopicKey) ResourceKey { return KeyOf(topicID(k)) }

// ResourceOf is what a command names. Name is empty if that is no resource.
func (r *Registry) ResourceOf(c Command) ResourceKey { return KeyOf(r.describe(c).Resource) }

// Resource is what decisions know of a resource. It never changes: another one takes its
// place. One that does not exist has neither policy nor tags.
type Resource struct {
	Exists             bool
	LegacyPolicy       bool // its policy has the semantics of earlier releases
	PolicyPredatesDeny bool // its policy was last set before state version 6

	premise ResourcePremise
	text    string // of the policy
	parse   sync.Once
	parsed  policy.Resource
}

// Parsed is the resource for policy.Decide. Its first caller parses the policy.
func (r *Resource) Parsed() *policy.Resource {
	r.parse.Do(func() {
		if r.text != "" {
			r.parsed.Policy = policy.ParseStored(r.text, r.LegacyPolicy) // one whose last statement was removed allows nothing
		}
	})
	return &r.parsed
}

// Premise says that the policy is as it is now, and the tags too if they count.
func (r *Resource) Premise(withTags bool) ResourcePremise {
	p := r.premise
	if p.WithTags = withTags; !withTags {
		p.Tags = 0
	}
	return p
}

// Resource is a resource as this replica has it. It takes the lock only the first time.
func (m *Machine) Resource(key ResourceKey) *Resource {
	if r, ok := m.resources.Load(key); ok {
		return r.(*Resource)
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.resourceLocked(key)
}

// currentResource bypasses the cache for an added service, whose replicas would otherwise diverge
// if it forgot fsm.Entry.Invalidate. The caller holds the lock.
func (m *Machine) currentResource(key ResourceKey) *Resource {
	if key.other != 0 {
		return m.lookUpResource(key)
	}
	return m.resourceLocked(key)
}

func (m *Machine) resourceLocked(key ResourceKey) *Resource {
	if r, ok := m.resources.Load(key); ok {
		return r.(*Resource)
	}
	key.Account, key.Name = strings.Clone(key.Account), strings.Clone(key.Name) // they may be parts of a request
	r := m.lookUpResource(key)
	if r.Exists {
		m.resources.Store(key, r)
	}
	return r
}

func (m *Machine) lookUpResource(key ResourceKey) *Resource {
	var found fsm.Resource
	if owner := m.services.owners[key.ID().Type]; owner != nil {
		found = m.state.services[m.services.index(owner.Name)].Resource(m.state.settings.ARNs(), key.ID())
	}
	r := &Resource{
		Exists: found.Exists, LegacyPolicy: found.LegacyPolicy, PolicyPredatesDeny: found.PolicyPredatesDeny, text: found.Policy,
		parsed: policy.Resource{ARN: found.ARN, Account: key.Account, Tags: found.Tags},
	}
	var tags fields.Walk
	for _, t := range r.parsed.Tags {
		tags.Text(t.Key)
		tags.Text(t.Value)
	}
	r.premise = ResourcePremise{Key: key, Policy: fingerprint([]byte(r.text)), Tags: fingerprint(tags.Data)}
	if r.text != "" && !r.LegacyPolicy { // setting a legacy policy again outdates decisions, although the text stays
		r.premise.Policy = ^r.premise.Policy
	}
	return r
}

// fingerprint is 0 for nothing, which takes one byte in the log.
func fingerprint(b []byte) uint64 {
	if len(b) == 0 {
		return 0
	}
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}
