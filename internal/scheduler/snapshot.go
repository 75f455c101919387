package scheduler

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/fsm"
	"holdfast.internal/pure/fields"
)

type snapshot struct {
	groups   []*group // copies, with frozen lists of schedules
	counters []accountCounters
	recent   []usedToken
}

type accountCounters struct {
	account string
	Counters
}

// Snapshot implements fsm.State. It copies the groups, and one pointer for each page of schedules.
func (s *State) Snapshot() fsm.Snapshot {
	frozen := &snapshot{recent: s.recent.queue}
	for g := range s.groups.All {
		frozen.groups = append(frozen.groups, &group{Group: g.Group, token: g.token, schedules: g.schedules.Freeze()})
	}
	for _, account := range slices.Sorted(maps.Keys(s.counters)) {
		frozen.counters = append(frozen.counters, accountCounters{account, s.counters[account]})
	}
	return frozen
}

func (s *snapshot) Encode(version uint32, write func([]byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { snapshotFields(f, *s, nil) })
}

func (s *snapshot) Bodies() iter.Seq2[uint64, uint64] {
	return func(yield func(first, count uint64) bool) {
		var numbers []uint64
		for _, g := range s.groups {
			numbers = slices.Grow(numbers, g.Schedules)
			for sc := range g.schedules.All {
				numbers = append(numbers, sc.revision)
			}
		}
		slices.Sort(numbers)
		for first, i := 0, 1; i <= len(numbers); i++ {
			if i < len(numbers) && numbers[i] == numbers[i-1]+1 {
				continue
			}
			if !yield(numbers[first], uint64(i-first)) {
				return
			}
			first = i
		}
	}
}

func restore(section []byte, version uint32) (fsm.State, error) {
	f, s := fields.Walk{Data: section, Reading: true, Version: version}, newState()
	read := snapshotFields(&f, snapshot{}, s)
	for _, g := range read.groups {
		s.groups.Set(g)
		if g.Deleting {
			s.deleting.Set(g)
		}
	}
	for _, c := range read.counters {
		s.counters[c.account] = c.Counters
	}
	for _, u := range read.recent {
		s.recent.push(u)
	}
	return s, f.End()
}

// snapshotFields adds the schedules that it reads to a state, which is nil for writing.
func snapshotFields(f *fields.Walk, s snapshot, into *State) snapshot {
	return snapshot{
		groups: fields.Ascending(f, s.groups, compareGroups, func(f *fields.Walk, g *group) *group { return storedGroupFields(f, g, into) }),
		counters: fields.Ascending(f, s.counters, func(a, b accountCounters) int { return strings.Compare(a.account, b.account) },
			func(f *fields.Walk, c accountCounters) accountCounters {
				return accountCounters{f.Text(c.account), Counters{f.U64(c.Fired), f.U64(c.Missed), f.U64(c.Failed), c.LastMiss.Walk(f)}}
			}),
		recent: fields.Slice(f, s.recent, func(f *fields.Walk, u usedToken) usedToken { return usedToken{tokenFields(f, u.token), u.time.Walk(f)} }),
	}
}

func storedGroupFields(f *fields.Walk, g *group, into *State) *group {
	if f.Reading {
		g = newGroup(groupFields(f, Group{}), tokenFields(f, 0))
		g.Schedules = 0 // counted below
	} else {
		groupFields(f, g.Group)
		tokenFields(f, g.token)
	}
	previous := ""
	fields.Stream(f, g.Schedules, g.schedules.All, func(sc *schedule) *schedule { return scheduleFields(f, sc) }, func(sc *schedule) {
		f.Check(previous < sc.name, "schedules are not in order")
		previous, sc.group = sc.name, g
		into.replace(nil, *sc)
	})
	return g
}

func scheduleFields(f *fields.Walk, s *schedule) *schedule {
	var config Config
	if f.Reading {
		s = new(schedule)
		config = configFields(f, config)
	} else {
		f.Data = append(f.Data, s.config...)
	}
	read := schedule{
		name: f.Text(s.name), revision: f.U64(s.revision), token: tokenFields(f, s.token), created: s.created.Walk(f), modified: s.modified.Walk(f),
		due: dueFields(f, s.due), wake: dueFields(f, s.wake), last: outcomeFields(f, s.last), enabled: f.Bool(s.enabled), paused: f.Bool(s.paused),
	}
	if f.Reading {
		*s = read
		s.config, s.function = encodeConfig(config), isFunction(config.Target)
	}
	return s
}
