package scheduler

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

type snapshot struct {
	groups   []*group // copies of the groups, with frozen schedule lists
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
	fields.Encode(version, write, func(f *fields.Walk) { snapshotFields(f, *s) })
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
	read := snapshotFields(&f, snapshot{})
	var active []*schedule
	for _, g := range read.groups {
		s.addGroup(g)
		if g.Deleting {
			s.deleting.Set(g)
		}
		s.count += g.Schedules
		for sc := range g.schedules.All {
			if sc.active() {
				active = append(active, sc)
			}
		}
	}
	slices.SortFunc(active, compareTimers)
	for _, sc := range active {
		s.timers.Append(sc)
	}
	for _, c := range read.counters {
		s.counters[c.account] = c.Counters
	}
	for _, u := range read.recent {
		s.recent.push(u)
	}
	return s, f.End()
}

func snapshotFields(f *fields.Walk, s snapshot) snapshot {
	return snapshot{
		groups: fields.Ascending(f, s.groups, compareGroups, storedGroupFields),
		counters: fields.Ascending(f, s.counters, func(a, b accountCounters) int { return strings.Compare(a.account, b.account) },
			func(f *fields.Walk, c accountCounters) accountCounters {
				return accountCounters{f.Text(c.account), Counters{f.U64(c.Fired), f.U64(c.Missed), f.U64(c.Failed), c.LastMiss.Walk(f)}}
			}),
		recent: fields.Slice(f, s.recent, func(f *fields.Walk, u usedToken) usedToken { return usedToken{tokenFields(f, u.token), u.time.Walk(f)} }),
	}
}

func storedGroupFields(f *fields.Walk, g *group) *group {
	if f.Reading {
		g = newGroup(groupFields(f, Group{}), tokenFields(f, 0))
		g.Schedules = 0 // recounted below as the schedules are decoded
	} else {
		groupFields(f, g.Group)
		tokenFields(f, g.token)
	}
	previous := ""
	fields.Stream(f, g.Schedules, prefetched(g.schedules.All), func(sc *schedule) *schedule { return scheduleFields(f, sc) }, func(sc *schedule) {
		f.Check(previous < sc.name(), "schedules are not in order")
		previous, sc.group = sc.name(), g
		g.schedules.Append(sc)
		g.count(sc, 1)
	})
	return g
}

// prefetched yields the schedules after loading them into the CPU's cache, a batch at a time.
// They are scattered over the heap, and a CPU overlaps cache misses only within a tight loop.
func prefetched(all iter.Seq[*schedule]) iter.Seq[*schedule] {
	const batchSize = 64
	return func(yield func(*schedule) bool) {
		batch := make([]*schedule, 0, batchSize)
		loaded := make([]byte, batchSize) // written only to keep the compiler from optimizing the loads away
		flush := func() bool {
			for i, sc := range batch { // touch both ends of the struct
				loaded[i] = byte(len(sc.text)) ^ byte(sc.configSize)
			}
			for i, sc := range batch {
				loaded[i] = sc.text[0] ^ sc.text[len(sc.text)/2] ^ sc.text[len(sc.text)-1]
			}
			for _, sc := range batch {
				if !yield(sc) {
					return false
				}
			}
			batch = batch[:0]
			return true
		}
		for sc := range all {
			if batch = append(batch, sc); len(batch) == batchSize && !flush() {
				return
			}
		}
		flush()
	}
}

func scheduleFields(f *fields.Walk, s *schedule) *schedule {
	if f.Reading {
		s = new(schedule)
		start := f.Data
		s.function = isFunction(configFields(f, Config{}).Target)
		config := start[:len(start)-len(f.Data)]
		s.setText(config, f.Text(""))
	} else {
		f.Data = append(f.Data, s.config()...)
		f.Text(s.name())
	}
	read := schedule{
		text: s.text, configSize: s.configSize, function: s.function,
		revision: f.U64(s.revision), token: tokenFields(f, s.token), created: s.created.Walk(f), modified: s.modified.Walk(f),
		due: dueFields(f, s.due), wake: dueFields(f, s.wake), last: outcomeFields(f, s.last), enabled: f.Bool(s.enabled), paused: f.Bool(s.paused),
		honorsDeny: semantics.WalkHonorsDeny(f, s.honorsDeny),
	}
	if f.Since(earliestVersion) {
		read.earliest = dueFields(f, s.earliest)
	}
	if f.Since(sizeVersion) {
		read.bodySize = f.U32(s.bodySize)
	}
	if f.Reading {
		*s = read
	}
	return s
}
