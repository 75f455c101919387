package scheduler

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/sorted"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/sns"
)

// DefaultGroup is the name of the group that every account has. The group is stored only once it is first used.
const DefaultGroup = "default"

// deletionsPerEntry is how many schedules of a deleted group one command or tick removes.
const deletionsPerEntry = 2000

// GroupKey identifies a schedule group.
type GroupKey struct{ Account, Name string }

// ARN returns the ARN of the group.
func (k GroupKey) ARN(scope arns.Scope) string {
	return arn(scope, k.Account, "schedule-group/"+k.Name)
}

// ResourceID names the group for authorization.
func (k GroupKey) ResourceID() fsm.ResourceID {
	return fsm.ResourceID{Type: GroupType, Account: k.Account, Name: k.Name}
}

// Topic returns the internal topic through which the group's schedules deliver.
func (k GroupKey) Topic() sns.TopicKey {
	return sns.TopicKey{Account: k.Account, Name: target.TopicName(Name, k.Name)}
}

// Group is a point-in-time description of a schedule group.
type Group struct {
	GroupKey
	Tags              []policy.Tag     // sorted by key, and shared with the state
	Created, Modified clustertime.Time // 0 for a default group that has not been stored yet
	Deleting          bool
	Schedules         int
	LastFailure       Failure
}

type group struct {
	Group
	token     Token                  // idempotency token of the request that created the group
	schedules sorted.List[*schedule] // sorted by name
	// Counts of enabled function schedules and of paused schedules, which let the hooks in hooks.go skip most groups.
	enabledFunctions, paused int
	held                     usage.Amount // total usage of the group's schedules
	charged                  charge
}

func newGroup(g Group, token Token) *group {
	return &group{Group: g, token: token, schedules: sorted.New(func(a, b *schedule) int { return strings.Compare(a.name(), b.name()) })}
}

func compareGroups(a, b *group) int { return compareGroupKeys(a.GroupKey, b.GroupKey) }

func compareGroupKeys(a, b GroupKey) int {
	return cmp.Or(strings.Compare(a.Account, b.Account), strings.Compare(a.Name, b.Name))
}

func probe(key GroupKey) *group { return &group{Group: Group{GroupKey: key}} }

// count adds a schedule to the group's counts and usage, or removes it if n is -1.
func (g *group) count(s *schedule, n int) {
	g.Schedules += n
	g.held = g.held.Plus(s.amount().Times(n))
	if s.enabled && s.function {
		g.enabledFunctions += n
	}
	if s.paused {
		g.paused += n
	}
}

func (s *State) storedGroup(key GroupKey) (*group, bool) {
	return s.groups.FindFunc(func(g *group) int { return compareGroupKeys(g.GroupKey, key) })
}

// lookupGroup returns the group, or nil if it does not exist. An unused default group is returned without being stored.
func (s *State) lookupGroup(key GroupKey) *group {
	g, stored := s.storedGroup(key)
	if !stored && key.Name == DefaultGroup {
		return newGroup(Group{GroupKey: key}, 0)
	}
	return g
}

// openGroup returns a group for modification, storing the default group on first use.
func (s *State) openGroup(key GroupKey, now clustertime.Time) (*group, error) {
	g, stored := s.storedGroup(key)
	switch {
	case !stored && key.Name == DefaultGroup:
		g = newGroup(Group{GroupKey: key, Created: now, Modified: now}, 0)
		s.addGroup(g)
	case !stored:
		return nil, &Error{Code: GroupNotFound}
	case g.Deleting:
		return nil, &Error{Code: GroupDeleting}
	}
	return g, nil
}

// groupsOf returns the groups of from.Account whose names are at or after from.Name, including the default group.
func (s *State) groupsOf(from GroupKey) (groups []*group) {
	for g := range s.groups.From(probe(from)) {
		if g.Account != from.Account {
			break
		}
		groups = append(groups, g)
	}
	g := s.lookupGroup(GroupKey{from.Account, DefaultGroup})
	if i, stored := slices.BinarySearchFunc(groups, g, compareGroups); !stored && from.Name <= DefaultGroup {
		groups = slices.Insert(groups, i, g)
	}
	return groups
}

func (s *State) createGroup(c CreateGroup, now clustertime.Time) error {
	tags := fsm.MergeTags(nil, c.Tags, nil)
	switch old := s.lookupGroup(c.GroupKey); {
	case old != nil && old.Deleting:
		return &Error{Code: GroupDeleting}
	case old != nil && c.Token.repeats(old.token):
		return nil
	case old != nil:
		return &Error{Code: GroupExists}
	case len(tags) > MaxTags:
		return &Error{Code: TooManyTags}
	case len(s.groupsOf(GroupKey{Account: c.Account})) >= MaxGroups:
		return &Error{Code: TooManyGroups}
	}
	s.addGroup(newGroup(Group{GroupKey: c.GroupKey, Tags: tags, Created: now, Modified: now}, c.Token))
	return nil
}

func (s *State) tagGroup(c TagGroup, now clustertime.Time) error {
	g := s.lookupGroup(c.GroupKey)
	if g == nil {
		return &Error{Code: GroupNotFound}
	}
	tags := fsm.MergeTags(g.Tags, c.Set, c.Remove)
	if len(tags) > MaxTags {
		return &Error{Code: TooManyTags}
	}
	g, err := s.openGroup(c.GroupKey, now)
	if err == nil {
		g.Tags = tags
		s.recount(g)
	}
	return err
}

func (s *State) deleteGroup(e fsm.Entry, c DeleteGroup) error {
	g := s.lookupGroup(c.GroupKey)
	switch {
	case c.Name == DefaultGroup:
		return &Error{Code: GroupIsDefault}
	case s.recent.has(c.Token, e.Now()), g != nil && g.Deleting:
		return nil
	case g == nil:
		return &Error{Code: GroupNotFound}
	}
	if _, err := e.Apply(sns.DeleteInternalTopic{Topic: c.Topic()}); err != nil {
		return &Error{Code: Internal}
	}
	g.Deleting, g.Modified = true, e.Now()
	s.deleting.Set(g)
	s.recent.add(c.Token, e.Now())
	s.continueDeletion(g)
	return nil
}

// continueDeletion removes a batch of a deleted group's schedules, and removes the group once it is empty.
func (s *State) continueDeletion(g *group) {
	for range min(g.Schedules, deletionsPerEntry) {
		first, _ := g.schedules.First()
		s.remove(first)
	}
	if g.Schedules == 0 {
		s.removeGroup(g)
	}
}

// dropGroup finishes deleting a group in one step after a panic, without relying on the group's list of schedules.
func (s *State) dropGroup(g *group) {
	timers := sorted.New(compareTimers)
	for sc := range s.timers.All {
		if sc.group != g {
			timers.Append(sc)
		}
	}
	s.timers, s.count = timers, s.count-g.Schedules
	s.removeGroup(g)
}
