package eventrule

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// segment is a part of a JSON path: the name of a member, or the position of an element.
type segment struct {
	name     string
	position int32 // array index, or -1 for an object member
}

func member(name string) segment { return segment{name: name, position: -1} }

// cutSegment removes the leading ".name" or "[n]" from path, which must not be empty.
func cutSegment(path string) (s segment, rest string, ok bool) {
	if path[0] == '[' {
		digits, rest, closed := strings.Cut(path[1:], "]")
		n, err := strconv.ParseUint(digits, 10, 31)
		return segment{position: int32(n)}, rest, closed && err == nil
	}
	name := path[1:]
	if end := strings.IndexAny(name, ".[]*()"); end >= 0 { // "]", "*", "(" and ")" also end a name, so that unsupported JSONPath syntax is rejected
		name, rest = name[:end], name[end:]
	}
	return member(name), rest, path[0] == '.' && name != ""
}

// countSegments reports whether a text is "$" followed by segments, and how many there are.
func countSegments(path string) (n int, ok bool) {
	path, ok = strings.CutPrefix(path, "$")
	for ; ok && path != ""; n++ {
		_, path, ok = cutSegment(path)
	}
	return n, ok
}

func (s segment) compare(other segment) int {
	if s.position != other.position {
		return cmp.Compare(s.position, other.position)
	}
	return strings.Compare(s.name, other.name)
}

// query is a node in the tree of JSON paths that one scan of an event looks up.
type query struct {
	segment
	children []*query // sorted by segment
	from, to int      // byte range in the event of the last value found at this path
}

// search returns the index of s among the children, or its insertion point, and whether it is present.
func (q *query) search(s segment) (int, bool) {
	return slices.BinarySearchFunc(q.children, s, func(child *query, s segment) int { return child.compare(s) })
}

// follow walks the tree along a valid path, adding missing nodes. After a scan, found reports whether the event has a
// value at that path. If an object repeats a member name, only the last member counts.
func (q *query) follow(path string) (end *query, found bool) {
	found = true
	for path = path[len("$"):]; path != ""; {
		var s segment
		s, path, _ = cutSegment(path)
		i, ok := q.search(s)
		if !ok {
			q.children = slices.Insert(q.children, i, &query{segment: s})
		}
		found = found && q.children[i].from > q.from
		q = q.children[i]
	}
	return q, found
}

// scan consumes the JSON value that begins with token t and records its position in q. A nil q skips the value.
func (q *query) scan(s *jsonscan.Scanner, json string, t jsonscan.Token) {
	end := t.End()
	switch {
	case t.IsScalar():
	case q == nil || len(q.children) == 0:
		end = s.SkipToEnd()
	default:
		end = q.scanChildren(s, json)
	}
	if q != nil {
		q.from, q.to = t.Start(), end
	}
}

// scanChildren consumes the rest of an object or an array, and returns its end offset.
func (q *query) scanChildren(s *jsonscan.Scanner, json string) int {
	last := q.children[len(q.children)-1].position
	for next := (segment{}); next.position <= max(0, last); next.position++ {
		t, err := s.Next()
		if t.Kind == jsonscan.Name {
			next = member(jsonscan.Unquote(json[t.From:t.To]))
			t, err = s.Next()
		}
		switch {
		case err != nil:
			return len(json)
		case t.Kind == jsonscan.ObjectEnd || t.Kind == jsonscan.ArrayEnd:
			return t.End()
		}
		var child *query
		if i, ok := q.search(next); ok {
			child = q.children[i]
		}
		child.scan(s, json, t)
	}
	return s.SkipToEnd()
}

// maxCachedPaths bounds the Event.values cache, which avoids rescanning the event for targets that use the same paths.
const maxCachedPaths = 1024

// lookUp puts the values at valid paths into e.values, with at most one scan of the event.
func (e *Event) lookUp(paths []string) {
	if !slices.ContainsFunc(paths, func(path string) bool { _, ok := e.values[path]; return !ok }) {
		return
	}
	if e.values == nil || len(e.values)+len(paths) > maxCachedPaths {
		e.values = make(map[string]string, len(paths))
	}
	var root query
	for _, path := range paths {
		root.follow(path)
	}
	s := jsonscan.New(e.json)
	if t, err := s.Next(); err == nil && t.Kind != jsonscan.EndOfText {
		root.scan(&s, e.json, t)
	}
	for _, path := range paths {
		e.values[path] = ""
		if q, found := root.follow(path); found {
			e.values[path] = e.json[q.from:q.to]
		}
	}
}
