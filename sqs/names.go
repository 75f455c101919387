package sqs

// names interns values as small reference-counted IDs, so that a 64-byte record can refer to a MessageGroupId or a
// queue. The zero value of K has ID 0. An entry is removed when its last reference is released.
type names[K comparable] struct {
	ids     map[K]uint32
	entries []nameEntry[K] // indexed by ID minus one
	free    uint32         // first ID in the free list; 0 if the list is empty
}

type nameEntry[K comparable] struct {
	name K
	uses uint32
	next uint32 // next ID in the free list, if this entry is free
}

// use returns the ID of a name, adding the name if needed, and increments its reference count.
func (n *names[K]) use(name K) uint32 {
	var none K
	if name == none {
		return 0
	}
	id, ok := n.ids[name]
	if !ok {
		id = n.add(name)
	}
	n.entries[id-1].uses++
	return id
}

func (n *names[K]) add(name K) uint32 {
	if n.ids == nil {
		n.ids = make(map[K]uint32)
	}
	if id := n.free; id != 0 {
		n.free = n.entries[id-1].next
		n.entries[id-1] = nameEntry[K]{name: name}
		n.ids[name] = id
		return id
	}
	n.entries = append(n.entries, nameEntry[K]{name: name})
	id := uint32(len(n.entries))
	n.ids[name] = id
	return id
}

// retain increments the reference count of an ID that is in use.
func (n *names[K]) retain(id uint32) uint32 {
	if id != 0 {
		n.entries[id-1].uses++
	}
	return id
}

// release decrements the reference count of an ID, and frees the ID at zero.
func (n *names[K]) release(id uint32) {
	if id == 0 {
		return
	}
	e := &n.entries[id-1]
	e.uses--
	if e.uses > 0 {
		return
	}
	delete(n.ids, e.name)
	*e = nameEntry[K]{}
	if len(n.ids) == 0 {
		*n = names[K]{} // a map never shrinks by itself
		return
	}
	e.next, n.free = n.free, id
}

// name returns the name of an id that is in use.
func (n *names[K]) name(id uint32) K {
	if id == 0 {
		var none K
		return none
	}
	return n.entries[id-1].name
}

// lookup is like name, but returns the zero value for an ID that is not in use.
func (n *names[K]) lookup(id uint32) K {
	if int(id) > len(n.entries) {
		id = 0
	}
	return n.name(id)
}
