package bodies

import "unicode/utf8"

// Text beyond either limit is initially collapsed, because browsers take seconds to lay out a megabyte.
const (
	headLines = 200
	headBytes = 32 << 10
)

// Part is a piece of the displayed text, already sanitized with Visible.
type Part struct {
	Text   string
	String int // 1-based index in Body.Strings of the string that ends this part; 0 for none
}

// fold splits text into the visible head and the collapsed rest. It also ends a part after each decodable string.
func fold(text []byte, strings []String) (head, folded []Part) {
	done, next := 0, 0
	upTo := func(end int) (parts []Part) {
		for ; next < len(strings) && strings[next].end <= end; next++ {
			parts = append(parts, Part{Text: Visible(string(text[done:strings[next].end])), String: next + 1})
			done = strings[next].end
		}
		if done < end {
			parts = append(parts, Part{Text: Visible(string(text[done:end]))})
			done = end
		}
		return parts
	}
	head = upTo(headEnd(text))
	return head, upTo(len(text))
}

func headEnd(text []byte) int {
	lines := 0
	for i, c := range text {
		if lines == headLines || i >= headBytes && utf8.RuneStart(c) {
			return i
		}
		if c == '\n' {
			lines++
		}
	}
	return len(text)
}
