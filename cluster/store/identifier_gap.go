package store

import (
	"crypto/rand"
	"encoding/binary"
)

const (
	// minIdentifierGap exceeds the number of entries or messages that a restore can have lost:
	// it is a year at 35,000 a second.
	minIdentifierGap = 1 << 40

	// identifierGapRange is the size of the random part. It leaves counters below 2^53, where
	// every JSON parser reads them exactly, for at least 31 gaps.
	identifierGapRange = 1 << 48
)

// newIdentifierGap returns how far a restore or recovery advances the log index and the counters
// of the state. It is random because neither the backup nor the clock tells two restores of one
// backup apart.
func newIdentifierGap() uint64 {
	var random [8]byte
	_, _ = rand.Read(random[:]) // never fails
	return minIdentifierGap + binary.BigEndian.Uint64(random[:])%identifierGapRange
}
