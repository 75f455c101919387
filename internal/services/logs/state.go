// Package logs is the deterministic, replicated state of CloudWatch Logs. Holdfast stores no log events. It keeps log
// groups and delivery sources only as metadata, so that configurations that declare them can be applied.
package logs

import (
	"cmp"
	"iter"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
)

const (
	// MaxResources is the maximum number of log groups and delivery sources per account. It is enforced as a share.Limit.
	MaxResources = 10_000
	// MaxTags is the number of tags that a resource can have.
	MaxTags = 50
)

// The types of resources.
const (
	Group  fsm.ResourceType = 9
	Source fsm.ResourceType = 10
)

// Key identifies a log group or a delivery source.
type Key fsm.ResourceID

// ResourceID returns the ID that identifies the resource for authorization.
func (k Key) ResourceID() fsm.ResourceID { return fsm.ResourceID(k) }

// ARN returns the ARN that the tag actions take.
func (k Key) ARN(scope arns.Scope) string {
	kind := ":log-group:"
	if k.Type == Source {
		kind = ":delivery-source:"
	}
	return "arn:" + scope.Partition.String() + ":logs:" + scope.Region + ":" + k.Account + kind + k.Name
}

// PolicyARN returns the ARN that an Allow must name. That of a log group covers its log streams.
func (k Key) PolicyARN(scope arns.Scope) string {
	if k.Type == Group {
		return k.ARN(scope) + ":*"
	}
	return k.ARN(scope)
}

// Resource is a log group or a delivery source. A stored Resource is immutable.
type Resource struct {
	Key
	Created clustertime.Time
	Tags    []policy.Tag // sorted by key

	Class, KMSKey string // of a log group
	RetentionDays int    // of a log group; 0 means forever

	SourceARN, LogType string // of a delivery source
}

func compare(a, b *Resource) int {
	return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name))
}

// State holds all log groups and delivery sources. It implements fsm.State.
type State struct {
	resources sorted.List[*Resource]
	counts    share.Usage
	ledger    usage.Ledger
}

func newState() *State { return &State{resources: sorted.New(compare), counts: share.Usage{}} }

// StateOf returns the state in a view.
func StateOf(v fsm.View) *State { return fsm.StateOf(v, Name, newState) }

// Find returns a resource, or nil if it does not exist.
func (s *State) Find(key Key) *Resource {
	r, _ := s.resources.Find(&Resource{Key: key})
	return r
}

// From yields the resources with the account and type of first, in the order of their names, starting at first.Name.
func (s *State) From(first Key) iter.Seq[*Resource] {
	return func(yield func(*Resource) bool) {
		for r := range s.resources.From(&Resource{Key: first}) {
			if r.Account != first.Account || r.Type != first.Type || !yield(r) {
				return
			}
		}
	}
}

// Counts returns how many resources each account has. The caller must not modify or keep the result.
func (s *State) Counts() share.Usage { return s.counts }

var kinds = map[fsm.ResourceType]*usage.Kind{
	Group:  {Name: "log groups", Class: usage.Definitions},
	Source: {Name: "log delivery sources", Class: usage.Definitions},
}

// charge adds a resource to the counts if sign is 1, and removes it if sign is -1.
func (s *State) charge(r *Resource, sign int) {
	const overhead = 250
	memory := overhead + len(r.Name) + len(r.KMSKey) + len(r.SourceARN) + len(r.LogType) + fsm.TagsMemory(r.Tags)
	s.ledger.Add(r.Account, kinds[r.Type], usage.Amount{Count: 1, Memory: memory}.Times(sign))
	s.counts.Add(r.Account, sign)
}

// Usage implements fsm.State.
func (s *State) Usage() *usage.Ledger { return &s.ledger }

// Resource implements fsm.State.
func (s *State) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	found := fsm.Resource{ARN: Key(id).ARN(scope)}
	if r := s.Find(Key(id)); r != nil {
		found.Exists, found.Tags = true, r.Tags
	}
	return found
}

// Read implements fsm.State. The API reads from a view instead.
func (*State) Read(clustertime.Time, any) (any, error) { return nil, fsm.ErrNeedsLog }

// Tick implements fsm.State.
func (*State) Tick(fsm.Entry) {}

// NextTick implements fsm.State.
func (*State) NextTick() (clustertime.Time, bool) { return 0, false }

// Recover has nothing to quarantine after a panic, because a command stores a resource only in its last step.
func (*State) Recover(fsm.Entry, any, [][]byte) fsm.ResourceID { return fsm.ResourceID{} }

// SkipIdentifiers does nothing, because the service has no counters.
func (*State) SkipIdentifiers(uint64) {}
