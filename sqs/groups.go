package sqs

// group is a non-empty message group of a FIFO queue: a linked list of records in sequence number order.
//
// A receive takes messages from the head up to the first one that is not visible. Only the first MaxReceivedMessages
// messages of a group can therefore ever have been in flight, and they form a prefix of the list.
type group struct {
	first  rank // sort key among groups, derived from the first message; see rankOf
	latest Time // latest visibility deadline of the group's messages; 0 if none was ever in flight
	head   uint32
	tail   uint32 // head and tail are record slots plus one; 0 if the group is empty
	fresh  bool   // the first message was never received or moved
	parked bool   // if set, first.at is the time of parking

	headChanged bool // the group is parked, and the message that was first at that time has been removed
}

// neighbours holds the previous and next record in a group, each as a slot plus one. 0 means none.
type neighbours struct{ prev, next uint32 }

// chains holds the linked-list pointers of all records, indexed by slot.
type chains struct{ pages [][]neighbours }

func (c *chains) at(slot uint32) *neighbours {
	return &c.pages[slot>>recordPageBits][slot&(recordPageSize-1)]
}

// set stores the neighbors of a slot, growing the pages as needed.
func (c *chains) set(slot uint32, v neighbours) {
	p, i := int(slot>>recordPageBits), int(slot&(recordPageSize-1))
	for len(c.pages) <= p {
		c.pages = append(c.pages, nil)
	}
	for len(c.pages[p]) <= i {
		if p > 0 && c.pages[p] == nil {
			c.pages[p] = make([]neighbours, 0, recordPageSize)
		}
		c.pages[p] = append(c.pages[p], neighbours{})
	}
	c.pages[p][i] = v
}

// groups holds the message groups of a FIFO queue, indexed by the name ID of their MessageGroupId.
//
// A group with messages is in either fresh or back, sorted by the time at which its first message is available. Nothing
// moves when that time arrives, so readers compare timestamps. A parked group is in neither order; see parking.
type groups struct {
	names names[string]
	all   []group // indexed by name ID minus one; unused IDs hold a zero group
	fresh order   // groups whose first message was never received or moved; their ranks exclude the queue's delay
	back  order   // all other unparked groups, by the time at which the first message is visible
	busy  order   // groups that ever had a message in flight, by latest visibility deadline
}

func (g *groups) at(id uint32) *group { return &g.all[id-1] }

func (g *groups) byFirst(id uint32) rank { return g.all[id-1].first }

func (g *groups) byLatest(id uint32) rank {
	return rank{at: g.all[id-1].latest, sequence: g.all[id-1].first.sequence}
}

// size returns the number of messages in a group. Each message holds one reference to the group's name.
func (g *groups) size(id uint32) int { return int(g.names.entries[id-1].uses) }

// use returns the ID of the named group, creating the group if needed, and adds a reference for one message.
func (g *groups) use(name string) uint32 {
	id := g.names.use(name)
	for len(g.all) < int(id) {
		g.all = append(g.all, group{})
	}
	return id
}

// next returns the group whose first message has been available longest. A never-received message counts from its send
// or the end of its delay, and any other from when it became visible again. This one rule matches the order in all AWS
// recordings, such as test_fifo_receive_message_visibility_timeout_shared_in_group.
func (g *groups) next(now, window Time) (id uint32, ok bool) {
	id, ok = g.fresh.first()
	best := rank{at: never}
	if ok {
		best = g.byFirst(id)
		best.at += window
	}
	if other, found := g.back.first(); found && g.byFirst(other).compare(best) < 0 {
		id, ok, best = other, true, g.byFirst(other)
	}
	return id, ok && best.at <= now
}

// available counts the groups whose head is visible.
func (g *groups) available(now, window Time) int {
	return g.fresh.below(upTo(now-window), g.byFirst) + g.back.below(upTo(now), g.byFirst)
}

// inFlight counts the groups that have a message in flight.
func (g *groups) inFlight(now Time) int {
	return g.busy.count - g.busy.below(upTo(now), g.byLatest)
}

// wake returns the earliest time after now at which a group's first message becomes available, or never.
func (g *groups) wake(now, window Time) Time {
	t := never
	if id, ok := g.fresh.after(upTo(now-window), g.byFirst); ok {
		t = g.byFirst(id).at + window
	}
	if id, ok := g.back.after(upTo(now), g.byFirst); ok {
		t = min(t, g.byFirst(id).at)
	}
	return t
}
