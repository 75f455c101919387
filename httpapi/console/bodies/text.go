package bodies

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// PreviewLength is how many characters of a body a list shows.
const PreviewLength = 200

const (
	nonJoiner = '\u200C'
	joiner    = '\u200D'
)

// Visible replaces characters that cannot be seen, or that change the direction of writing, by
// marks such as ␍ and ⟨U+202E⟩. Tabs and line feeds stay.
func Visible(text string) string {
	out := make([]byte, 0, len(text))
	var before rune
	for _, r := range text {
		out, before = appendVisible(out, r, before), r
	}
	return string(out)
}

func appendVisible(out []byte, r, before rune) []byte {
	switch {
	case r >= ' ' && r <= '~', r == '\t', r == '\n':
	case r < ' ':
		r += '␀'
	case (r == joiner || r == nonJoiner) && before > unicode.MaxLatin1 && unicode.IsGraphic(before):
		// Keep a joiner that is part of an emoji, or of a word in Persian or Hindi.
	case unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp):
		return fmt.Appendf(out, "⟨%U⟩", r)
	}
	return utf8.AppendRune(out, r)
}

// fit returns the length of the longest prefix of text that fits in limit bytes after Visible and HTML escaping.
func fit(text []byte, limit int) (end int) {
	const escaped = len("&amp;") // the longest escape of html/template
	var shown []byte
	var before rune
	for end < len(text) {
		r, size := utf8.DecodeRune(text[end:])
		shown, before = appendVisible(shown[:0], r, before), r
		if strings.ContainsRune(`"&'+<>`, r) {
			limit -= escaped
		} else {
			limit -= len(shown)
		}
		if limit < 0 {
			break
		}
		end += size
	}
	return end
}

// Field is like Visible but truncates long text, for values that share a page with many others.
func Field(text string) string {
	const maxField = 64 << 10
	if end := fit([]byte(text), maxField); end < len(text) {
		return Visible(text[:end]) + "…"
	}
	return Visible(text)
}

// Preview returns the beginning of text on a single line, sanitized with Visible.
func Preview(text string) string {
	beginning := fmt.Sprintf("%.*s", PreviewLength, text)
	line := Visible(strings.Join(strings.FieldsFunc(beginning, isWhitespace), " "))
	if len(beginning) < len(text) {
		line += "…"
	}
	return line
}

func isWhitespace(r rune) bool { return r == ' ' || r == '\t' || r == '\n' || r == '\r' }

// isReadable reports whether decoded bytes are printable text.
func isReadable(data []byte) bool {
	return utf8.Valid(data) && !bytes.ContainsFunc(data, func(r rune) bool { return unicode.IsControl(r) && !isWhitespace(r) })
}
