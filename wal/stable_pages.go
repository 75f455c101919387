package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"math"
)

// The layout of a bbolt file, version 2. Numbers are in the machine's byte order.
const (
	boltMagic   = 0xED0CDAED
	boltVersion = 2

	boltHeaderSize  = 16 // page header: ID (8), flags (2), count (2), overflow pages (4)
	boltElementSize = 16 // leaf: flags, offset, key size, value size (4 each); branch: offset, key size (4 each), page (8)
	boltBucketSize  = 16 // root page (8), sequence (8); if the root page is 0, an inline page follows
	boltMetaSize    = 64 // including its checksum (8)

	boltBranch   = 0x01
	boltLeaf     = 0x02
	boltMetaPage = 0x04
	boltFreelist = 0x10

	boltNoFreelist = math.MaxUint64 // freelist page ID that makes bbolt rebuild the freelist on open

	boltFirstDataPage = 2 // after the two meta pages
)

var native = binary.NativeEndian

// boltMeta is the commit record of one transaction. Transactions alternate between two meta pages.
type boltMeta struct {
	pageSize, root, freelist, pages, txid uint64
}

// readBoltMeta returns the meta page at an offset, if it is intact.
func readBoltMeta(file []byte, offset uint64) (boltMeta, bool) {
	if uint64(len(file)) < offset+boltHeaderSize+boltMetaSize {
		return boltMeta{}, false
	}
	b := file[offset+boltHeaderSize:]
	m := boltMeta{
		pageSize: uint64(native.Uint32(b[8:])), root: native.Uint64(b[16:]), freelist: native.Uint64(b[32:]),
		pages: native.Uint64(b[40:]), txid: native.Uint64(b[48:]),
	}
	return m, native.Uint32(b) == boltMagic && native.Uint32(b[4:]) == boltVersion &&
		native.Uint64(b[boltMetaSize-8:]) == boltMetaChecksum(b) && m.pageSize >= boltHeaderSize+boltMetaSize
}

// encode returns the meta page and its offset in the file.
func (m boltMeta) encode() (page []byte, offset int64) {
	page, id := make([]byte, m.pageSize), m.txid%2
	native.PutUint64(page, id)
	native.PutUint16(page[8:], boltMetaPage)
	b := page[boltHeaderSize:]
	native.PutUint32(b, boltMagic)
	native.PutUint32(b[4:], boltVersion)
	native.PutUint32(b[8:], uint32(m.pageSize))
	native.PutUint64(b[16:], m.root)
	native.PutUint64(b[32:], m.freelist)
	native.PutUint64(b[40:], m.pages)
	native.PutUint64(b[48:], m.txid)
	native.PutUint64(b[boltMetaSize-8:], boltMetaChecksum(b))
	return page, int64(id * m.pageSize)
}

func boltMetaChecksum(meta []byte) uint64 {
	sum := fnv.New64a()
	_, _ = sum.Write(meta[:boltMetaSize-8])
	return sum.Sum64()
}

// newestBoltMeta returns the meta page that bbolt would use, and how many of the two are intact.
func newestBoltMeta(file []byte) (newest boltMeta, intact int) {
	first, ok := readBoltMeta(file, 0)
	if !ok {
		for pageSize := uint64(1024); pageSize < uint64(len(file)); pageSize *= 2 {
			if second, ok := readBoltMeta(file, pageSize); ok {
				return second, 1
			}
		}
		return boltMeta{}, 0
	}
	switch second, ok := readBoltMeta(file, first.pageSize); {
	case !ok:
		return first, 1
	case second.txid > first.txid:
		return second, 2
	}
	return first, 2
}

// boltReader reads the pages of one transaction, and accepts only what bbolt can have written.
// bbolt itself trusts every page: on a damaged one it panics, loops or misses a key.
type boltReader struct {
	file     []byte
	pageSize uint64
	used     map[uint64]bool
	offset   int64 // of the page that was read last, for errors
}

func newBoltReader(file []byte, pageSize uint64) *boltReader {
	return &boltReader{file: file, pageSize: pageSize, used: map[uint64]bool{}}
}

// boltEntry is an element of a leaf or branch page. child is set only for a branch.
type boltEntry struct {
	key, value []byte
	bucket     bool
	child      uint64
}

// claim marks a page as used. Claiming a page twice is an error, which also stops cycles.
func (r *boltReader) claim(id uint64) error {
	if id < boltFirstDataPage || id >= uint64(len(r.file))/r.pageSize || r.used[id] {
		return fmt.Errorf("page %d does not exist or is used twice", id)
	}
	r.used[id] = true
	return nil
}

// page claims a page with its overflow pages, and returns their bytes.
func (r *boltReader) page(id uint64) ([]byte, error) {
	if err := r.claim(id); err != nil {
		return nil, err
	}
	r.offset = int64(id * r.pageSize)
	p := r.file[r.offset:]
	if native.Uint64(p) != id {
		return nil, errors.New("the page has a wrong ID")
	}
	overflow := uint64(native.Uint32(p[12:]))
	for i := range overflow {
		if err := r.claim(id + 1 + i); err != nil {
			return nil, err
		}
	}
	return p[:(1+overflow)*r.pageSize], nil
}

// freelist claims the free pages, which verifies that the next transaction cannot overwrite a page in use. It must be
// called last, because it reports any page that is still unclaimed as detached from its tree.
func (r *boltReader) freelist(id uint64) error {
	p, err := r.page(id)
	if err != nil {
		return err
	}
	count := int(native.Uint16(p[10:]))
	if native.Uint16(p[8:]) != boltFreelist || boltHeaderSize+8*count > len(p) {
		return errors.New("the freelist has a wrong header")
	}
	for i := range count {
		if err := r.claim(native.Uint64(p[boltHeaderSize+8*i:])); err != nil {
			return err
		}
	}
	if uint64(len(r.used))+boltFirstDataPage != uint64(len(r.file))/r.pageSize {
		return errors.New("a page is neither in use nor free")
	}
	return nil
}

// tree returns the leaf elements of the subtree rooted at page id, in key order.
func (r *boltReader) tree(id uint64) ([]boltEntry, error) {
	p, err := r.page(id)
	if err != nil {
		return nil, err
	}
	elements, _, err := boltElements(p)
	if err != nil || native.Uint16(p[8:]) == boltLeaf {
		return elements, err
	}
	var leaves []boltEntry
	for _, e := range elements {
		below, err := r.tree(e.child)
		if err != nil {
			return nil, err
		}
		if len(below) == 0 || !bytes.Equal(below[0].key, e.key) {
			return nil, errors.New("the page does not start with the key that its branch has for it")
		}
		leaves = append(leaves, below...)
	}
	return leaves, nil
}

// bucket returns the elements of the bucket that a leaf element describes.
func (r *boltReader) bucket(e boltEntry) ([]boltEntry, error) {
	if !e.bucket || len(e.value) < boltBucketSize {
		return nil, fmt.Errorf("%q is not a bucket", e.key)
	}
	root, inline := native.Uint64(e.value), e.value[boltBucketSize:]
	if root != 0 && len(inline) == 0 {
		elements, err := r.tree(root)
		if err == nil && len(elements) == 0 { // bbolt stores an empty bucket inline, never in its own page
			err = fmt.Errorf("the page of bucket %q is empty", e.key)
		}
		return elements, err
	}
	if root != 0 || len(inline) < boltHeaderSize ||
		native.Uint64(inline) != 0 || native.Uint16(inline[8:]) != boltLeaf || native.Uint32(inline[12:]) != 0 {
		return nil, fmt.Errorf("bucket %q has a wrong header", e.key)
	}
	elements, size, err := boltElements(inline)
	if err == nil && size != uint64(len(inline)) {
		err = fmt.Errorf("bucket %q has a wrong size", e.key)
	}
	return elements, err
}

// boltElements returns the elements of a leaf or branch, and the number of bytes that the page
// uses. Keys and values follow the elements without gaps, which exposes a changed count or size.
func boltElements(p []byte) (elements []boltEntry, end uint64, _ error) {
	flags, count := native.Uint16(p[8:]), uint64(native.Uint16(p[10:]))
	end = boltHeaderSize + count*boltElementSize
	if flags != boltLeaf && flags != boltBranch || end > uint64(len(p)) {
		return nil, 0, errors.New("the page has a wrong header")
	}
	for i := range count {
		at := boltHeaderSize + i*boltElementSize
		field := func(n uint64) uint64 { return uint64(native.Uint32(p[at+4*n:])) }
		kind, offset, keySize, valueSize := field(0), field(1), field(2), field(3)
		var e boltEntry
		if flags == boltBranch {
			kind, offset, keySize, valueSize, e.child = 0, field(0), field(1), 0, native.Uint64(p[at+8:])
		}
		if kind > 1 || at+offset != end || keySize == 0 || end+keySize+valueSize > uint64(len(p)) {
			return nil, 0, fmt.Errorf("element %d has a wrong header", i)
		}
		e.bucket, e.key, e.value = kind == 1, p[end:][:keySize], p[end+keySize:][:valueSize]
		if i > 0 && bytes.Compare(elements[i-1].key, e.key) >= 0 {
			return nil, 0, fmt.Errorf("key %q is out of order", e.key)
		}
		elements, end = append(elements, e), end+keySize+valueSize
	}
	return elements, end, nil
}
