package awsapi

import (
	"bytes"
	"testing"
)

func TestArenaKeepsRecordsApart(t *testing.T) {
	sizes := []int{10, 0, 10, 1000, keptBuffer + 1, 5, keptBuffer, 40_000, 40_000, 1}
	var a arena
	for _, beyond := range []int{0, 0, 1} { // in the last round, each record exceeds its reserved space
		record := func(i int) []byte { return bytes.Repeat([]byte{byte(i)}, sizes[i]+beyond) }
		var taken [][]byte
		for i, size := range sizes {
			taken = append(taken, append(a.take(size), record(i)...))
			if cap(a.block) > keptBuffer {
				t.Fatalf("the arena keeps %d bytes, want at most %d", cap(a.block), keptBuffer)
			}
		}
		for i := range taken {
			if !bytes.Equal(taken[i], record(i)) {
				t.Errorf("record %d, %d bytes beyond its room, was overwritten", i, beyond)
			}
		}
		a.reset()
	}
}
