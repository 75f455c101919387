package unicode15

import (
	"sort"
	"strings"
	"unicode/utf8"
)

// span covers every stride-th character from first to last. In a case mapping, adding delta gives the mapped character.
type span struct{ first, last, stride, delta rune }

// table is a list of ascending spans that do not overlap.
type table []span

func (t table) find(r rune) (delta rune, ok bool) {
	i := sort.Search(len(t), func(i int) bool { return t[i].last >= r })
	if i == len(t) || r < t[i].first || (r-t[i].first)%t[i].stride != 0 {
		return 0, false
	}
	return t[i].delta, true
}

func (t table) has(r rune) bool {
	_, ok := t.find(r)
	return ok
}

// convert maps r using the table. The table's first span must hold all the ASCII characters that it maps.
func (t table) convert(r rune) rune {
	if r >= utf8.RuneSelf {
		delta, _ := t.find(r)
		return r + delta
	}
	if ascii := &t[0]; ascii.first <= r && r <= ascii.last {
		return r + ascii.delta
	}
	return r
}

// IsLetter reports whether r is in category L.
func IsLetter(r rune) bool { return letters.has(r) }

// IsMark reports whether r is in category M.
func IsMark(r rune) bool { return marks.has(r) }

// IsNumber reports whether r is in category N.
func IsNumber(r rune) bool { return numbers.has(r) }

// IsDigit reports whether r is in category Nd.
func IsDigit(r rune) bool { return digits.has(r) }

// IsSeparator reports whether r is in category Z.
func IsSeparator(r rune) bool { return separators.has(r) }

// IsSpace reports whether r has the property White_Space.
func IsSpace(r rune) bool { return spaces.has(r) }

// LowerRune is unicode.ToLower.
func LowerRune(r rune) rune { return lowerCase.convert(r) }

// UpperRune is unicode.ToUpper.
func UpperRune(r rune) rune { return upperCase.convert(r) }

// ToLower is strings.ToLower.
func ToLower(s string) string { return strings.Map(LowerRune, s) }

// ToUpper is strings.ToUpper.
func ToUpper(s string) string { return strings.Map(UpperRune, s) }

// TrimSpace is strings.TrimSpace.
func TrimSpace(s string) string { return strings.TrimFunc(s, IsSpace) }

// EqualFold is strings.EqualFold.
func EqualFold(s, t string) bool {
	for s != "" && t != "" {
		a, n := utf8.DecodeRuneInString(s)
		b, m := utf8.DecodeRuneInString(t)
		if a != b && folded.convert(a) != folded.convert(b) {
			return false
		}
		s, t = s[n:], t[m:]
	}
	return s == t
}
