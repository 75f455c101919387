package dedup

import (
	"encoding/binary"
	"slices"
)

const (
	// smallBucket and largeBucket are the minimum and maximum number of slots in a bucket. Only a bucket at
	// maxBucketDepth, which cannot be split, grows larger.
	smallBucket, largeBucket = 8, 1024
	// maxBucketDepth bounds the size of the bucket directory, even if a client crafts colliding IDs.
	maxBucketDepth = 18
)

// index is an extendible hash table from keys to ring entries. It grows and shrinks one bucket at a time, so no command
// rehashes more than about a thousand entries. It takes about 7 bytes per entry.
type index struct {
	depth   uint8     // number of leading key bits that select the bucket
	buckets []*bucket // the directory, of length 1<<depth; adjacent elements may share a bucket
}

// bucket is an open-addressing hash table with linear probing, at most three quarters full.
type bucket struct {
	depth uint8 // number of leading bits that all keys in the bucket share
	used  int
	slots []uint32 // each holds an entry reference plus one, or 0 if empty
}

// high returns the half of the key whose leading bits select the bucket.
func (k *Key) high() uint64 { return binary.BigEndian.Uint64(k[:8]) }

// low returns the half of the key that selects the slot within a bucket.
func (k *Key) low() uint64 { return binary.BigEndian.Uint64(k[8:]) }

// keyOf returns the key of the ring entry that ref refers to.
type keyOf func(ref uint32) *Key

func (x *index) bucket(k *Key) *bucket { return x.buckets[k.high()>>(64-x.depth)] }

// find returns the reference that was last set for the key.
func (x *index) find(k Key, of keyOf) (ref uint32, ok bool) {
	if x.buckets == nil {
		return 0, false
	}
	b := x.bucket(&k)
	if slot := b.find(&k, of); b.slots[slot] != 0 {
		return b.slots[slot] - 1, true
	}
	return 0, false
}

// find returns the slot that holds k, or the empty slot where k would be inserted.
func (b *bucket) find(k *Key, of keyOf) int {
	mask := len(b.slots) - 1
	for i := int(k.low()) & mask; ; i = (i + 1) & mask {
		if b.slots[i] == 0 || *of(b.slots[i] - 1) == *k {
			return i
		}
	}
}

// set maps k to ref, replacing any previous reference.
func (x *index) set(k Key, ref uint32, of keyOf) {
	if x.buckets == nil {
		x.buckets = []*bucket{newBucket(0, smallBucket)}
	}
	for {
		b := x.bucket(&k)
		slot := b.find(&k, of)
		if b.slots[slot] != 0 {
			b.slots[slot] = ref + 1
			return
		}
		if b.used < len(b.slots)*3/4 {
			b.slots[slot] = ref + 1
			b.used++
			return
		}
		x.enlarge(b, &k, of)
	}
}

// enlarge grows or splits b, the full bucket that k belongs to.
func (x *index) enlarge(b *bucket, k *Key, of keyOf) {
	if len(b.slots) < largeBucket || b.depth == maxBucketDepth {
		x.replace(k, newBucket(b.depth, 2*len(b.slots)), of, b)
		return
	}
	if b.depth == x.depth {
		doubled := make([]*bucket, 0, 2*len(x.buckets))
		for _, b := range x.buckets {
			doubled = append(doubled, b, b)
		}
		x.buckets, x.depth = doubled, x.depth+1
	}
	halves := [2]*bucket{newBucket(b.depth+1, largeBucket), newBucket(b.depth+1, largeBucket)}
	for _, s := range b.slots {
		if s != 0 {
			half := halves[of(s-1).high()>>(63-b.depth)&1]
			half.put(s, of)
		}
	}
	from, to := x.span(b.depth, k)
	middle := (from + to) / 2
	for i := from; i < to; i++ {
		if i < middle {
			x.buckets[i] = halves[0]
		} else {
			x.buckets[i] = halves[1]
		}
	}
}

// span returns the range of directory entries for keys that share the first depth bits of k.
func (x *index) span(depth uint8, k *Key) (from, to int) {
	prefix := k.high() >> (64 - depth)
	return int(prefix << (x.depth - depth)), int((prefix + 1) << (x.depth - depth))
}

// replace fills b with the entries of others, and installs b in all directory entries for the first b.depth bits of k.
func (x *index) replace(k *Key, b *bucket, of keyOf, others ...*bucket) {
	for _, other := range others {
		for _, s := range other.slots {
			if s != 0 {
				b.put(s, of)
			}
		}
	}
	from, to := x.span(b.depth, k)
	for i := range x.buckets[from:to] {
		x.buckets[from+i] = b
	}
}

// remove deletes k from the index if it still maps to ref.
func (x *index) remove(k Key, ref uint32, of keyOf) {
	if x.buckets == nil {
		return
	}
	b := x.bucket(&k)
	slot := b.find(&k, of)
	if b.slots[slot] != ref+1 {
		return
	}
	b.clear(slot, of)
	if b.used < len(b.slots)/8 && len(b.slots) > smallBucket {
		x.shrink(b, &k, of)
	}
}

// shrink frees memory when b is nearly empty. It merges b with its buddy if both together are small enough, or halves b
// if it is the only bucket.
func (x *index) shrink(b *bucket, k *Key, of keyOf) {
	if b.depth == 0 {
		x.replace(k, newBucket(0, len(b.slots)/2), of, b)
		return
	}
	from, to := x.span(b.depth, k)
	width := to - from
	buddy := x.buckets[(from/width^1)*width]
	if buddy.depth != b.depth || buddy.used+b.used >= largeBucket/2 {
		return
	}
	x.replace(k, newBucket(b.depth-1, largeBucket), of, b, buddy)
	if b.depth < x.depth {
		return
	}
	for x.depth > 0 && !slices.ContainsFunc(x.buckets, func(b *bucket) bool { return b.depth == x.depth }) {
		x.halve()
	}
}

// halve halves the directory. No bucket may be at the directory's full depth.
func (x *index) halve() {
	halved := make([]*bucket, 0, len(x.buckets)/2)
	for i := 0; i < len(x.buckets); i += 2 {
		halved = append(halved, x.buckets[i])
	}
	x.buckets, x.depth = halved, x.depth-1
}

func newBucket(depth uint8, slots int) *bucket {
	return &bucket{depth: depth, slots: make([]uint32, slots)}
}

// put inserts the slot value s, which must not be in the bucket yet.
func (b *bucket) put(s uint32, of keyOf) {
	mask := len(b.slots) - 1
	i := int(of(s-1).low()) & mask
	for b.slots[i] != 0 {
		i = (i + 1) & mask
	}
	b.slots[i] = s
	b.used++
}

// clear empties a slot, and shifts back later entries whose probe sequence would be broken by the gap.
func (b *bucket) clear(slot int, of keyOf) {
	mask := len(b.slots) - 1
	b.used--
	b.slots[slot] = 0
	for i := (slot + 1) & mask; b.slots[i] != 0; i = (i + 1) & mask {
		home := int(of(b.slots[i]-1).low()) & mask
		if (i-home)&mask >= (i-slot)&mask {
			b.slots[slot], b.slots[i] = b.slots[i], 0
			slot = i
		}
	}
}
