package scheduler

import (
	"strings"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
)

// maxScan is the maximum number of schedules that one ListSchedules examines.
const maxScan = 10_000

type (
	// GetGroup is a read that returns a Group.
	GetGroup struct{ GroupKey }
	// ListGroups is a read that returns a GroupPage of an account's groups, in the order of their names.
	ListGroups struct {
		Account, Prefix string
		From            string // Next from the previous page
		Limit           int
	}
	// GroupPage is the result of ListGroups. It omits tags.
	GroupPage struct {
		Groups []Group
		Next   string // empty on the last page
	}

	// ListSchedules is a read that returns a Page of an account's schedules, by group and name.
	ListSchedules struct {
		Account, Group, Prefix string // an empty Group selects all groups
		Enabled                *bool  // nil selects both enabled and disabled schedules
		From                   string // Next from the previous page
		Limit                  int
	}
	// Page is the result of ListSchedules. When filtering by Enabled, any page may be short or empty, not just the
	// last.
	Page struct {
		Schedules []Summary
		Next      string // empty on the last page
	}
	// Summary is a schedule in a Page.
	Summary struct {
		Key
		Enabled           bool
		Created, Modified clustertime.Time
		TargetARN         string
	}
)

// Read implements fsm.State.
func (s *State) Read(_ clustertime.Time, command any) (any, error) {
	switch c := command.(type) {
	case GetGroup:
		if g := s.lookupGroup(c.GroupKey); g != nil {
			return g.Group, nil
		}
		return nil, &Error{Code: GroupNotFound}
	case ListGroups:
		return s.listGroups(c), nil
	case ListSchedules:
		if c.Group != "" && s.lookupGroup(GroupKey{c.Account, c.Group}) == nil {
			return nil, &Error{Code: GroupNotFound}
		}
		return s.listSchedules(c), nil
	}
	return nil, fsm.ErrNeedsLog
}

func (s *State) listGroups(c ListGroups) (page GroupPage) {
	for _, g := range s.groupsOf(GroupKey{c.Account, max(c.Prefix, c.From)}) {
		if !strings.HasPrefix(g.Name, c.Prefix) {
			break
		}
		if len(page.Groups) >= c.Limit {
			page.Next = g.Name
			break
		}
		listed := g.Group
		listed.Tags = nil
		page.Groups = append(page.Groups, listed)
	}
	return page
}

func (s *State) listSchedules(c ListSchedules) (page Page) {
	fromGroup, fromName, _ := strings.Cut(c.From, "/")
	scanned := 0
	for _, g := range s.groupsOf(GroupKey{c.Account, max(c.Group, fromGroup)}) {
		if c.Group != "" && g.Name != c.Group {
			break
		}
		first := c.Prefix
		if g.Name == fromGroup {
			first = max(first, fromName)
		}
		for sc := range g.schedules.From(&schedule{text: first}) {
			if !strings.HasPrefix(sc.name(), c.Prefix) {
				break
			}
			matches := c.Enabled == nil || *c.Enabled == sc.enabled
			if scanned++; scanned > maxScan || matches && len(page.Schedules) >= c.Limit {
				page.Next = g.Name + "/" + sc.name()
				return page
			}
			if matches {
				page.Schedules = append(page.Schedules, Summary{sc.key(), sc.enabled, sc.created, sc.modified, sc.decodeConfig().Target.RequestedARN()})
			}
		}
	}
	return page
}
