package eventrule

import (
	"strconv"
	"strings"

	"holdfast.internal/internal/jsonscan"
)

// segment is a part of a JSON path: the name of a member, or the position of an element.
type segment struct {
	name     string
	position int32 // -1 for a member
}

func member(name string) segment { return segment{name: name, position: -1} }

// cutSegment removes ".name" or "[n]" from the beginning of a text that is not empty.
func cutSegment(path string) (s segment, rest string, ok bool) {
	if path[0] == '[' {
		digits, rest, closed := strings.Cut(path[1:], "]")
		n, err := strconv.ParseUint(digits, 10, 31)
		return segment{position: int32(n)}, rest, closed && err == nil
	}
	name := path[1:]
	if end := strings.IndexAny(name, ".[]*()"); end >= 0 { // the rest is JSONPath that is not supported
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

// index finds any value of an event in time proportional to the length of its path.
type index struct {
	root     span
	children map[child]span
}

// span is the text of a value.
type span struct{ from, to int32 }

// child names a value by the offset of the object or array that holds it.
type child struct {
	parent int32
	segment
}

// newIndex reads an event. Of two members with the same name, the last one counts.
func newIndex(json string) *index {
	x := &index{children: map[child]span{}}
	var open []child // for each open object or array, its next value
	for s := jsonscan.New(json); ; {
		t, err := s.Next()
		if err != nil || t.Kind == jsonscan.EndOfText {
			return x
		}
		value := span{int32(t.Start()), int32(t.End())}
		switch t.Kind {
		case jsonscan.ObjectStart, jsonscan.ArrayStart:
			open = append(open, child{parent: value.from})
			continue
		case jsonscan.Name:
			open[len(open)-1].segment = member(jsonscan.Unquote(json[t.From:t.To]))
			continue
		case jsonscan.ObjectEnd, jsonscan.ArrayEnd:
			value.from, open = open[len(open)-1].parent, open[:len(open)-1]
		}
		if len(open) == 0 {
			x.root = value
			continue
		}
		next := &open[len(open)-1]
		x.children[*next] = value
		next.position++
	}
}

// lookup returns the JSON of the value at a valid path, or "" if there is none.
func (e *Event) lookup(path string) string {
	if e.index == nil {
		e.index = newIndex(e.json)
	}
	value := e.index.root
	for path = path[len("$"):]; path != ""; {
		var s segment
		s, path, _ = cutSegment(path)
		found, ok := e.index.children[child{value.from, s}]
		if !ok {
			return ""
		}
		value = found
	}
	return e.json[value.from:value.to]
}
