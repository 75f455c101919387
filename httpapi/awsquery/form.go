package awsquery

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strconv"
	"unicode/utf8"
	"unsafe"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/lib/bufpool"
)

const (
	// maxPairs limits the parameters in one request. A batch of ten messages with ten attributes each has about 450.
	maxPairs = 2000
	// maxBulkPairs replaces maxPairs after ResetBulk. No valid request of 1 MiB has more parameters.
	maxBulkPairs = 1 << 15
	// maxName limits the length of a parameter name. No action has a longer name, so a longer parameter is ignored
	// rather than compared with all the others.
	maxName = 256
	// maxParts limits how many dot-separated parts a parameter name is split into. No action uses more than nine.
	maxParts = 10
	// keptNodes and keptBytes limit the buffer capacity that a Form retains between requests.
	keptNodes = 1024
	keptBytes = 64 << 10
)

// node is one dot-separated part of a parameter name in the parameter tree. For example, A.1.B=x creates three nodes,
// the last of which has the text x.
type node struct {
	form    *Form
	name    []byte
	text    []byte
	hasText bool
	child   int32 // index of the first child; 0 for none
	next    int32 // index of the next sibling; 0 for none
}

// Form holds the parameters of a request as a tree. It can be reused for another request, which invalidates slices
// returned by Bytes.
type Form struct {
	nodes   []node
	pairs   int
	scratch []byte // buffer for names and values that needed unescaping
	err     error  // the first type error
	none    node   // empty node that stands in for a missing structure

	// index finds a node in constant time. It is built only for bulk requests, which have long lists.
	index map[edge]int32
}

// edge identifies a node by its parent and its name.
type edge struct {
	parent int32
	name   string
}

// Errors returned by Add. Their messages are sent to the client.
const (
	errEscape   = wire.ReadError("The query string is malformed.")
	errEncoding = wire.ReadError("The request is not valid UTF-8.")
	errTooMany  = wire.ReadError("The request has too many parameters.")
)

// Reset removes all parameters.
func (f *Form) Reset() {
	f.nodes = append(f.nodes[:0], node{form: f})
	f.scratch = f.scratch[:0]
	f.pairs, f.err, f.index = 0, nil, nil
	f.none.form = f
}

// ResetBulk is like Reset, but prepares for a request that may have very many parameters.
func (f *Form) ResetBulk() {
	f.Reset()
	f.index = map[edge]int32{}
}

// Size returns the bytes of memory used by the parsed parameters, excluding their text.
func (f *Form) Size() int {
	const indexEntry = 64
	return len(f.nodes)*int(unsafe.Sizeof(node{})) + len(f.index)*indexEntry
}

// Release drops all references to the request and recycles buffers that have grown large. It invalidates slices
// returned by Bytes.
func (f *Form) Release() {
	clear(f.nodes)
	f.nodes, f.index = f.nodes[:0], nil
	if cap(f.nodes) > keptNodes {
		f.nodes = nil
	}
	if cap(f.scratch) > keptBytes {
		bufpool.Put(f.scratch)
		f.scratch = nil
	}
}

// Add parses a query string into the form. If a parameter is repeated, the first value wins. The form references query
// until the next Reset. The error message may be shown to the client. After an error the form still holds the
// parameters that could be parsed, so the caller can see what the client requested.
func (f *Form) Add(query []byte) (unreadable error) {
	if size := len(f.scratch) + len(query); size > cap(f.scratch) {
		f.scratch = bufpool.Get(size) // the old buffer is not recycled, because earlier parameters refer to it
	}
	for len(query) > 0 {
		var pair []byte
		pair, query, _ = bytes.Cut(query, []byte{'&'})
		if len(pair) == 0 {
			continue
		}
		if f.pairs++; f.pairs > maxPairs && f.index == nil || f.pairs > maxBulkPairs {
			return errTooMany
		}
		if err := f.addPair(pair); err != nil && unreadable == nil {
			unreadable = err
		}
	}
	return unreadable
}

func (f *Form) addPair(pair []byte) error {
	rawName, rawText, _ := bytes.Cut(pair, []byte{'='})
	name, err := f.decode(rawName)
	if err != nil {
		return err
	}
	text, err := f.decode(rawText)
	if err != nil {
		return err
	}
	if len(name) <= maxName {
		f.insert(name, text)
	}
	return nil
}

// decode unescapes a parameter name or value. It returns s itself if s has no escapes.
func (f *Form) decode(s []byte) ([]byte, error) {
	n := bytes.IndexAny(s, "%+")
	if n < 0 {
		if !utf8.Valid(s) {
			return nil, errEncoding
		}
		return s, nil
	}
	start := len(f.scratch)
	f.scratch = append(f.scratch, s[:n]...)
	for n < len(s) {
		c := s[n]
		switch c {
		case '+':
			c = ' '
		case '%':
			if len(s)-n < 3 || unhex[s[n+1]] == 0 || unhex[s[n+2]] == 0 {
				return nil, errEscape
			}
			c = (unhex[s[n+1]]-1)<<4 | (unhex[s[n+2]] - 1)
			n += 2
		}
		f.scratch = append(f.scratch, c)
		n++
	}
	decoded := f.scratch[start:len(f.scratch):len(f.scratch)]
	if !utf8.Valid(decoded) {
		return nil, errEncoding
	}
	return decoded, nil
}

// unhex maps a hexadecimal digit to its value plus one, and any other byte to 0.
var unhex = func() (table [256]byte) {
	for i, c := range []byte("0123456789abcdef") {
		table[c] = byte(i) + 1
		table[bytes.ToUpper([]byte{c})[0]] = byte(i) + 1
	}
	return table
}()

// insert adds a parameter to the tree, unless the parameter already has a value.
func (f *Form) insert(name, text []byte) {
	at := int32(0)
	for part := 1; ; part++ {
		rest := name
		var more bool
		if part < maxParts {
			name, rest, more = bytes.Cut(name, []byte{'.'})
		}
		at = f.inside(at, name)
		if !more {
			break
		}
		name = rest
	}
	if n := &f.nodes[at]; !n.hasText {
		n.text, n.hasText = text, true
	}
}

// inside returns the index of the child of parent with the given name, creating the child if necessary.
func (f *Form) inside(parent int32, name []byte) int32 {
	if f.index != nil {
		return f.insideIndexed(parent, name)
	}
	last := int32(0)
	for i := f.nodes[parent].child; i != 0; i = f.nodes[i].next {
		if bytes.Equal(f.nodes[i].name, name) {
			return i
		}
		last = i
	}
	i := int32(len(f.nodes))
	f.nodes = append(f.nodes, node{form: f, name: name})
	if last == 0 {
		f.nodes[parent].child = i
	} else {
		f.nodes[last].next = i
	}
	return i
}

// insideIndexed implements inside for bulk requests. It prepends new nodes, since sibling order does not matter.
func (f *Form) insideIndexed(parent int32, name []byte) int32 {
	i, ok := f.index[edge{parent, string(name)}]
	if !ok {
		i = int32(len(f.nodes))
		f.nodes = append(f.nodes, node{form: f, name: name, next: f.nodes[parent].child})
		f.nodes[parent].child, f.index[edge{parent, string(name)}] = i, i
	}
	return i
}

// Root returns the top-level structure of the request. It is valid until the next Add.
func (f *Form) Root() wire.Input { return &f.nodes[0] }

// member returns the child of n with the given name, or nil if there is none.
func (n *node) member(name string) *node {
	nodes := n.form.nodes
	for i := n.child; i != 0; i = nodes[i].next {
		if m := &nodes[i]; string(m.name) == name {
			return m
		}
	}
	return nil
}

// indexed is a list element together with its number in the request.
type indexed struct {
	index uint64
	node  *node
}

// elements returns the elements of the named flattened list, sorted by number. Numbers may have gaps: A.1=x, A.5=y has
// two elements. The unnumbered forms A=x and A.Name=x mean A.1 (the latter appears in the examples of the SQS developer
// guide), and A= is an empty list. It returns false if the list is absent. It also records an error for an invalid
// number, as in A.0=x, or for a mix of numbered and unnumbered elements.
//
// If inner is not empty, the elements are named A.inner.1 and so on, but the flattened form is accepted too.
func (n *node) elements(name, inner string) ([]*node, bool) {
	list := n.member(name)
	if list == nil {
		return nil, false
	}
	if inner != "" {
		if in := list.member(inner); in != nil {
			list = in
		}
	}
	var found []indexed
	named := len(list.text) > 0
	nodes := n.form.nodes
	for i := list.child; i != 0; i = nodes[i].next {
		index, err := strconv.ParseUint(string(nodes[i].name), 10, 63)
		switch {
		case errors.Is(err, strconv.ErrSyntax):
			named = true
		case err != nil || index == 0:
			n.fail(errIndex)
			return nil, false
		default:
			found = append(found, indexed{index, &nodes[i]})
		}
	}
	if named && len(found) > 0 {
		n.fail(errIndex)
		return nil, false
	}
	if named {
		return []*node{list}, true
	}
	slices.SortStableFunc(found, func(a, b indexed) int { return cmp.Compare(a.index, b.index) })
	elements := make([]*node, len(found))
	for i, e := range found {
		elements[i] = e.node
	}
	return elements, true
}
