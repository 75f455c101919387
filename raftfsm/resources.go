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
	Topic         bool // topic rather than queue; use ID to distinguish all resource types

	other fsm.ResourceType // any other resource type; zero for queues and topics, to keep keys unique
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

// QueueResource returns the ResourceKey of a queue.
func QueueResource(k sqs.QueueKey) ResourceKey { return KeyOf(queueID(k)) }

// TopicResource returns the ResourceKey of a topic.
func TopicResource(k sns.TopicKey) ResourceKey { return KeyOf(topicID(k)) }

// ResourceOf returns the resource that a command acts on. Name is empty if there is none.
func (r *Registry) ResourceOf(c Command) ResourceKey { return KeyOf(r.describe(c).Resource) }

// Resource is an immutable view of a resource's policy and tags, for authorization. When the resource changes, a new
// Resource replaces it. A resource that does not exist has no policy or tags.
type Resource struct {
	Exists             bool
	LegacyPolicy       bool // the policy has the semantics from before state version 5
	PolicyPredatesDeny bool // its policy was last set before state version 6

	premise ResourcePremise
	text    string // policy text
	parse   sync.Once
	parsed  policy.Resource
}

// Parsed returns the resource in the form that policy.Decide takes. The first call parses the policy.
func (r *Resource) Parsed() *policy.Resource {
	r.parse.Do(func() {
		if r.text != "" {
			r.parsed.Policy = policy.ParseStored(r.text, r.LegacyPolicy) // nil, allowing nothing, if its last statement was removed
		}
	})
	return &r.parsed
}

// Premise returns the precondition that the resource's policy is unchanged, and its tags too if withTags is set.
func (r *Resource) Premise(withTags bool) ResourcePremise {
	p := r.premise
	if p.WithTags = withTags; !withTags {
		p.Tags = 0
	}
	return p
}

// Resource returns this replica's view of a resource. It takes the lock only on a cache miss.
func (m *Machine) Resource(key ResourceKey) *Resource {
	if r, ok := m.resources.Load(key); ok {
		return r.(*Resource)
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.resourceLocked(key)
}

// Resource is like Machine.Resource, which must not be called within a view.
func (v View) Resource(key ResourceKey) *Resource { return v.machine.resourceLocked(key) }

// currentResource is like resourceLocked, but bypasses the cache for services that are not built in. Replicas would
// otherwise diverge if such a service forgot to call fsm.Entry.Invalidate. The caller holds mu.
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
	key.Account, key.Name = strings.Clone(key.Account), strings.Clone(key.Name) // do not retain the request's buffer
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
	if r.text != "" && !r.LegacyPolicy { // so that setting a legacy policy again, with the same text, changes the fingerprint
		r.premise.Policy = ^r.premise.Policy
	}
	return r
}

// fingerprint returns a 64-bit hash of b. For empty input it returns 0, which takes only one byte in the log.
func fingerprint(b []byte) uint64 {
	if len(b) == 0 {
		return 0
	}
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}
