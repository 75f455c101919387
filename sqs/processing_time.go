package sqs

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
	"sort"
	"time"

	"holdfast.internal/pure/fields"
)

const (
	// A histogram's counts are halved every fadeEvery, but only if it has at least fadeFrom samples. A queue with few
	// deletes thus keeps enough samples for a 99th percentile.
	fadeEvery = Time(10 * 60 * 1000)
	fadeFrom  = 200
)

// ProcessingTime summarizes how long consumers have recently taken between receiving and deleting a message. Each
// percentile is an observed time, less than 25% above the exact value.
type ProcessingTime struct {
	Samples  uint64 // number of deletes, with older ones decayed
	P50, P99 time.Duration
}

// histogram counts durations of up to longestWork, with four buckets per power of two.
type histogram struct {
	buckets []bucket // non-empty buckets, in ascending order
	fadeAt  Time
}

type bucket struct {
	longest uint32 // longest duration observed in this bucket, in milliseconds
	count   uint32
}

// bucketStart returns the lower bound of the bucket that contains ms, by keeping its three most significant bits.
func bucketStart(ms uint32) uint32 {
	dropped := max(bits.Len32(ms)-3, 0)
	return ms >> dropped << dropped
}

func (b bucket) compare(c bucket) int {
	return cmp.Compare(bucketStart(b.longest), bucketStart(c.longest))
}

func (h *histogram) add(now, took Time) {
	if now >= h.fadeAt {
		h.fade()
		h.fadeAt = now + fadeEvery
	}
	ms := uint32(min(max(took, 0), longestWork))
	start := bucketStart(ms)
	i := sort.Search(len(h.buckets), func(i int) bool { return h.buckets[i].longest >= start })
	if i == len(h.buckets) || bucketStart(h.buckets[i].longest) != start {
		h.buckets = slices.Insert(h.buckets, i, bucket{})
	}
	b := &h.buckets[i]
	b.longest = max(b.longest, ms)
	if b.count < math.MaxUint32 {
		b.count++
	}
}

func (h *histogram) fade() {
	if h.samples() < fadeFrom {
		return
	}
	for i := range h.buckets {
		h.buckets[i].count /= 2
	}
	h.buckets = slices.DeleteFunc(h.buckets, func(b bucket) bool { return b.count == 0 })
}

func (h *histogram) samples() (n uint64) {
	for _, b := range h.buckets {
		n += uint64(b.count)
	}
	return n
}

// percentile returns the given percentile by the nearest-rank method, or 0 if there are no samples.
func (h *histogram) percentile(percent uint64) time.Duration {
	all, seen := h.samples(), uint64(0)
	for _, b := range h.buckets {
		if seen += uint64(b.count); seen*100 >= all*percent {
			return time.Duration(b.longest) * time.Millisecond
		}
	}
	return 0
}

func (h *histogram) summary() ProcessingTime {
	return ProcessingTime{Samples: h.samples(), P50: h.percentile(50), P99: h.percentile(99)}
}

func histogramFields(f *fields.Walk, h histogram) histogram {
	h.fadeAt = h.fadeAt.Walk(f)
	h.buckets = fields.Ascending(f, h.buckets, bucket.compare, func(f *fields.Walk, b bucket) bucket {
		return bucket{longest: fields.UpTo(f, b.longest, uint32(longestWork)), count: fields.Rise(f, b.count, 1, math.MaxUint32)}
	})
	return h
}
