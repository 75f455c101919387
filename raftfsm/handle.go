package raftfsm

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"hash"
	"sync"

	"holdfast.internal/sqs"
)

// The binary layout of a receipt handle, with sizes in bytes:
//
//	format 1 · key id 1 · incarnation 8 · sequence 8 · receive number 4 · received at 8 · MAC 16
//
// The MAC is the HMAC-SHA-256 of the preceding fields, truncated to 16 bytes.
const (
	handleFormat    = 1
	handleFieldSize = 1 + 1 + 8 + 8 + 4 + 8
	handleMACSize   = 16
	handleSize      = handleFieldSize + handleMACSize
)

var handleEncoding = base64.RawURLEncoding.Strict()

// MintHandle encodes a receipt as a receipt handle of at most 62 URL-safe characters. The handle depends only on the
// receipt and the keys, so it is the same on every node. MintHandle panics if s has no keys, which cannot happen after
// bootstrap.
func (s *Settings) MintHandle(r sqs.Receipt) string {
	key := s.signingKey(r.ReceivedAt)
	var b [handleSize]byte
	b[0], b[1] = handleFormat, key.ID
	binary.BigEndian.PutUint64(b[2:], r.Incarnation)
	binary.BigEndian.PutUint64(b[10:], r.Sequence)
	binary.BigEndian.PutUint32(b[18:], r.ReceiveNumber)
	binary.BigEndian.PutUint64(b[22:], uint64(r.ReceivedAt))
	mac := key.sum([handleFieldSize]byte(b[:handleFieldSize]))
	copy(b[handleFieldSize:], mac[:])
	return handleEncoding.EncodeToString(b[:])
}

// ParseHandle is the inverse of MintHandle. It returns false for any handle that this cluster did not issue.
func (s *Settings) ParseHandle(text string) (sqs.Receipt, bool) {
	var b [handleSize]byte
	// The base64 decoder skips line breaks, so check the length both before and after decoding.
	if len(text) != handleEncoding.EncodedLen(handleSize) {
		return sqs.Receipt{}, false
	}
	if n, err := handleEncoding.Decode(b[:], []byte(text)); err != nil || n != handleSize {
		return sqs.Receipt{}, false
	}
	key := s.keyByID(b[1])
	if b[0] != handleFormat || key == nil {
		return sqs.Receipt{}, false
	}
	mac := key.sum([handleFieldSize]byte(b[:handleFieldSize]))
	if !hmac.Equal(mac[:], b[handleFieldSize:]) {
		return sqs.Receipt{}, false
	}
	return sqs.Receipt{
		Incarnation:   binary.BigEndian.Uint64(b[2:]),
		Sequence:      binary.BigEndian.Uint64(b[10:]),
		ReceiveNumber: binary.BigEndian.Uint32(b[18:]),
		ReceivedAt:    sqs.Time(binary.BigEndian.Uint64(b[22:])),
	}, true
}

// signingKey returns the newest handle key that was in effect at t, or the oldest key if none was.
func (s *Settings) signingKey(t sqs.Time) *HandleKey {
	for i := len(s.HandleKeys) - 1; i > 0; i-- {
		if s.HandleKeys[i].From <= t {
			return &s.HandleKeys[i]
		}
	}
	return &s.HandleKeys[0]
}

func (s *Settings) keyByID(id byte) *HandleKey {
	for i := range s.HandleKeys {
		if s.HandleKeys[i].ID == id {
			return &s.HandleKeys[i]
		}
	}
	return nil
}

// handleMAC bundles an HMAC with its input and output buffers. Local buffers would escape to the heap when passed
// through the hash.Hash interface.
type handleMAC struct {
	hash hash.Hash
	in   [handleFieldSize]byte
	out  [sha256.Size]byte
}

func newHandleMAC(key [32]byte) *handleMAC {
	return &handleMAC{hash: hmac.New(sha256.New, key[:])}
}

func newMACPool(key [32]byte) *sync.Pool {
	return &sync.Pool{New: func() any { return newHandleMAC(key) }}
}

// sum returns the MAC of a receipt handle's fields.
func (k *HandleKey) sum(in [handleFieldSize]byte) [handleMACSize]byte {
	var m *handleMAC
	if k.macs != nil {
		m = k.macs.Get().(*handleMAC)
		defer k.macs.Put(m)
	} else {
		m = newHandleMAC(k.Key)
	}
	m.in = in
	m.hash.Reset()
	m.hash.Write(m.in[:])
	return [handleMACSize]byte(m.hash.Sum(m.out[:0]))
}
