package awsapi

import (
	"strconv"
	"testing"
	"time"
)

func TestBucketsOfPastCallersAreDropped(t *testing.T) {
	var b rates
	now := time.Unix(1, 0)
	for i := range 10 * minRatesSweep {
		now = now.Add(10 * time.Millisecond)
		if b.take(strconv.Itoa(i), 1, now); b.take(strconv.Itoa(i), 1, now) {
			t.Fatalf("bucket %d was dropped while it was empty", i)
		}
	}
	if len(b.fullAt) > 2*minRatesSweep {
		t.Errorf("got %d buckets", len(b.fullAt))
	}
}
