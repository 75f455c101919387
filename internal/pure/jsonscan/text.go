package jsonscan

// Check scans a whole text, and returns how deeply its objects and arrays are nested. A text of only
// white space is accepted.
func Check(text string) (depth int, err *Error) {
	for s := New(text); ; {
		t, err := s.Next()
		if err != nil || t.Kind == EndOfText {
			return depth, err
		}
		depth = max(depth, s.Depth())
	}
}

// AppendCompact appends a valid JSON text without the white space between its tokens.
func AppendCompact(dst []byte, text string) []byte { return appendTokens(dst, text, true) }

// AppendWithoutQuotes is AppendCompact without the quotes around strings. Escapes are kept, so the
// result can stand inside a JSON string.
func AppendWithoutQuotes(dst []byte, text string) []byte { return appendTokens(dst, text, false) }

func appendTokens(dst []byte, text string, keepQuotes bool) []byte {
	from, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"' && keepQuotes:
			quoted = !quoted
		case c == '"':
			quoted = !quoted
			dst, from = append(dst, text[from:i]...), i+1
		case c <= ' ' && !quoted:
			dst, from = append(dst, text[from:i]...), i+1
		}
	}
	return append(dst, text[from:]...)
}
