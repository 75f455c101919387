package sns

import "strings"

// wildcard is a compiled wildcard pattern: the literal parts between its "*" characters.
type wildcard struct{ parts []string }

// parseWildcard compiles a pattern in which * matches any characters, and \* and \\ are escapes. Positions in errors
// count the JSON string's opening quote.
func parseWildcard(text string) (w wildcard, problem *Error) {
	var part []byte
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '*' && strings.HasPrefix(text[i+1:], "*"):
			return w, Invalid(ReasonWildcardDoubleStar, i+1)
		case c == '*':
			w.parts = append(w.parts, string(part))
			part = part[:0]
		case c != '\\':
			part = append(part, c)
		case i+1 < len(text) && (text[i+1] == '*' || text[i+1] == '\\'):
			i++
			part = append(part, text[i])
		default:
			return w, Invalid(ReasonWildcardEscape, i+1)
		}
	}
	w.parts = append(w.parts, string(part))
	return w, nil
}

// stars returns the number of unescaped "*" characters in the pattern.
func (w *wildcard) stars() int { return len(w.parts) - 1 }

// matches reports whether text matches the pattern. It finds the earliest occurrence of each part in turn, so it costs
// one substring search per part and never backtracks.
func (w *wildcard) matches(e *evaluation, text string) bool {
	first, last := w.parts[0], w.parts[len(w.parts)-1]
	if len(w.parts) == 1 {
		return e.equal(text, first)
	}
	if !e.hasPrefix(text, first) || !e.hasSuffix(text[len(first):], last) {
		return false
	}
	text = text[len(first) : len(text)-len(last)]
	for _, part := range w.parts[1 : len(w.parts)-1] {
		end := e.search(text, part)
		if end < 0 {
			return false
		}
		text = text[end:]
	}
	return true
}
