package wal

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"
)

// stableBucket is where raft-boltdb keeps the values.
var stableBucket = []byte("conf")

// stableValues are the contents of a stable store by key, without their checksums.
type stableValues map[string][]byte

// facts holds Raft's term and last vote. Values that were never set are zero.
type facts struct {
	term, voteTerm uint64
	candidate      string
}

func (v stableValues) facts() (f facts) {
	if term := v[string(keyTerm)]; len(term) == 8 {
		f.term = binary.BigEndian.Uint64(term)
	}
	if vote := v[string(keyVote)]; len(vote) >= 8 {
		f.voteTerm, f.candidate = binary.BigEndian.Uint64(vote), string(vote[8:])
	}
	return f
}

// stableContents is the decoded content of a stable store file.
type stableContents struct {
	values    stableValues
	recovered bool      // one meta page is damaged; the next start repairs it
	lost      *boltMeta // meta page to write if the intact one points to older values; otherwise nil
}

// decodeStable verifies the bytes of a stable store. An empty file is a new store.
func decodeStable(path string, file []byte) (c stableContents, err error) {
	if len(file) == 0 {
		return stableContents{values: stableValues{}}, nil
	}
	meta, intact := newestBoltMeta(file)
	if intact == 0 {
		return c, corrupt(path, 0, "neither meta page is intact")
	}
	if meta.pages > uint64(len(file))/meta.pageSize {
		return c, corrupt(path, int64(len(file)), "the file is shorter than its %d pages", meta.pages)
	}
	r := newBoltReader(file[:meta.pages*meta.pageSize], meta.pageSize)
	c.values, err = readStableValues(path, r, meta.root)
	if errors.Is(err, errNoBucket) && meta.txid <= 1 { // a file that bbolt has just initialized has no bucket
		c.values, err = stableValues{}, nil
	}
	if err == nil && meta.freelist != boltNoFreelist {
		err = r.freelist(meta.freelist)
	}
	if errors.Is(err, ErrFormat) {
		return stableContents{}, err
	}
	if c.recovered = intact == 1; err == nil && c.recovered {
		err = c.findLostWrite(path, file, meta)
	}
	if err != nil {
		return stableContents{}, corrupt(path, r.offset, "%v", err)
	}
	if f := c.values.facts(); f.voteTerm > f.term { // Raft stores a term before it votes in that term
		return stableContents{}, corrupt(path, r.offset, "a vote in term %d, but the term is %d", f.voteTerm, f.term)
	}
	return c, nil
}

// findLostWrite finds the write that a damaged meta page may have committed. bbolt syncs a transaction's pages before
// it writes the meta page, so they are in the file even though the intact meta page lists them as free. The term and
// vote only advance, which distinguishes these pages from older ones. If a crash tore the meta page instead, this finds
// the write that was in progress.
func (c *stableContents) findLostWrite(path string, file []byte, intact boltMeta) error {
	pages := uint64(len(file)) / intact.pageSize
	for id := range pages {
		values, err := readStableValues(path, newBoltReader(file, intact.pageSize), id)
		if err != nil {
			continue // not a root page
		}
		f, known := values.facts(), c.values.facts()
		switch order := cmp.Or(cmp.Compare(f.term, known.term), cmp.Compare(f.voteTerm, known.voteTerm)); {
		case order > 0:
			c.values = values
			c.lost = &boltMeta{pageSize: intact.pageSize, root: id, freelist: boltNoFreelist, pages: pages, txid: intact.txid + 1}
		case order == 0 && f != known:
			return fmt.Errorf("a meta page is damaged, and there are two votes in term %d", f.voteTerm)
		}
	}
	return nil
}

var errNoBucket = errors.New("the bucket of the term and vote is missing")

// readStableValues reads and verifies the values in the tree that starts at page root.
func readStableValues(path string, r *boltReader, root uint64) (stableValues, error) {
	buckets, err := r.tree(root)
	if err != nil {
		return nil, err
	}
	var stored map[string][]byte
	for _, bucket := range buckets {
		elements, err := r.bucket(bucket)
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(bucket.key, stableBucket) {
			continue
		}
		stored = map[string][]byte{}
		for _, e := range elements {
			if e.bucket {
				return nil, fmt.Errorf("%q is not a value", e.key)
			}
			stored[string(e.key)] = e.value
		}
	}
	if stored == nil {
		return nil, errNoBucket
	}
	if err := checkStableFormat(path, stored); err != nil {
		return nil, err
	}
	values := stableValues{}
	for key, value := range stored {
		if values[key], err = checkedValue(key, value); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// checkStableFormat checks the format number. It runs before the other checksums are verified, because another format
// may compute them differently. A store without a number is new if it is empty, and predates the first release if it
// has only Raft's keys.
func checkStableFormat(path string, stored map[string][]byte) error {
	if value, ok := stored[string(keyFormat)]; ok {
		format, err := checkedValue(string(keyFormat), value)
		if err != nil {
			return err
		}
		return CheckFormat(path, int(binary.BigEndian.Uint64(format)), stableFormat, stableFormat)
	}
	for key := range stored {
		switch key {
		case string(keyTerm), string(keyVote), string(keyVoteTerm), string(keyVoteCandidate):
		default:
			return errors.New("the format number is missing")
		}
	}
	if len(stored) > 0 {
		return unmarked(path)
	}
	return nil
}

// withChecksum returns value prefixed with its checksum, which is the stored form.
func withChecksum(key string, value []byte) []byte {
	return append(binary.BigEndian.AppendUint64(nil, valueChecksum(key, value)), value...)
}

// checkedValue is the inverse of withChecksum.
func checkedValue(key string, stored []byte) ([]byte, error) {
	if len(stored) < 8 || binary.BigEndian.Uint64(stored) != valueChecksum(key, stored[8:]) {
		return nil, fmt.Errorf("value of %q: %w", key, errChecksum)
	}
	switch key {
	case string(keyFormat), string(keyTerm), string(keyVote): // these values start with an 8-byte integer
		if len(stored) < 16 {
			return nil, fmt.Errorf("value of %q is too short", key)
		}
	}
	return stored[8:], nil
}

func valueChecksum(key string, value []byte) uint64 {
	var d xxhash.Digest
	d.Reset()
	_, _ = d.WriteString(key)
	_, _ = d.Write(value)
	return d.Sum64()
}
