package sns

import (
	"maps"
	"slices"
	"unicode/utf8"

	"holdfast.internal/internal/pure/unicode15"
)

// longForms maps each character whose uppercase or lowercase form is several characters long to that form (the
// unconditional mappings of Unicode's SpecialCasing).
var longForms = map[rune]string{
	'\u00df': "\u0053\u0053", '\u0130': "\u0069\u0307", '\u0149': "\u02bc\u004e", '\u01f0': "\u004a\u030c",
	'\u0390': "\u0399\u0308\u0301", '\u03b0': "\u03a5\u0308\u0301", '\u0587': "\u0535\u0552", '\u1e96': "\u0048\u0331",
	'\u1e97': "\u0054\u0308", '\u1e98': "\u0057\u030a", '\u1e99': "\u0059\u030a", '\u1e9a': "\u0041\u02be",
	'\u1f50': "\u03a5\u0313", '\u1f52': "\u03a5\u0313\u0300", '\u1f54': "\u03a5\u0313\u0301",
	'\u1f56': "\u03a5\u0313\u0342", '\u1f80': "\u1f08\u0399", '\u1f81': "\u1f09\u0399", '\u1f82': "\u1f0a\u0399",
	'\u1f83': "\u1f0b\u0399", '\u1f84': "\u1f0c\u0399", '\u1f85': "\u1f0d\u0399", '\u1f86': "\u1f0e\u0399",
	'\u1f87': "\u1f0f\u0399", '\u1f88': "\u1f08\u0399", '\u1f89': "\u1f09\u0399", '\u1f8a': "\u1f0a\u0399",
	'\u1f8b': "\u1f0b\u0399", '\u1f8c': "\u1f0c\u0399", '\u1f8d': "\u1f0d\u0399", '\u1f8e': "\u1f0e\u0399",
	'\u1f8f': "\u1f0f\u0399", '\u1f90': "\u1f28\u0399", '\u1f91': "\u1f29\u0399", '\u1f92': "\u1f2a\u0399",
	'\u1f93': "\u1f2b\u0399", '\u1f94': "\u1f2c\u0399", '\u1f95': "\u1f2d\u0399", '\u1f96': "\u1f2e\u0399",
	'\u1f97': "\u1f2f\u0399", '\u1f98': "\u1f28\u0399", '\u1f99': "\u1f29\u0399", '\u1f9a': "\u1f2a\u0399",
	'\u1f9b': "\u1f2b\u0399", '\u1f9c': "\u1f2c\u0399", '\u1f9d': "\u1f2d\u0399", '\u1f9e': "\u1f2e\u0399",
	'\u1f9f': "\u1f2f\u0399", '\u1fa0': "\u1f68\u0399", '\u1fa1': "\u1f69\u0399", '\u1fa2': "\u1f6a\u0399",
	'\u1fa3': "\u1f6b\u0399", '\u1fa4': "\u1f6c\u0399", '\u1fa5': "\u1f6d\u0399", '\u1fa6': "\u1f6e\u0399",
	'\u1fa7': "\u1f6f\u0399", '\u1fa8': "\u1f68\u0399", '\u1fa9': "\u1f69\u0399", '\u1faa': "\u1f6a\u0399",
	'\u1fab': "\u1f6b\u0399", '\u1fac': "\u1f6c\u0399", '\u1fad': "\u1f6d\u0399", '\u1fae': "\u1f6e\u0399",
	'\u1faf': "\u1f6f\u0399", '\u1fb2': "\u1fba\u0399", '\u1fb3': "\u0391\u0399", '\u1fb4': "\u0386\u0399",
	'\u1fb6': "\u0391\u0342", '\u1fb7': "\u0391\u0342\u0399", '\u1fbc': "\u0391\u0399", '\u1fc2': "\u1fca\u0399",
	'\u1fc3': "\u0397\u0399", '\u1fc4': "\u0389\u0399", '\u1fc6': "\u0397\u0342", '\u1fc7': "\u0397\u0342\u0399",
	'\u1fcc': "\u0397\u0399", '\u1fd2': "\u0399\u0308\u0300", '\u1fd3': "\u0399\u0308\u0301", '\u1fd6': "\u0399\u0342",
	'\u1fd7': "\u0399\u0308\u0342", '\u1fe2': "\u03a5\u0308\u0300", '\u1fe3': "\u03a5\u0308\u0301",
	'\u1fe4': "\u03a1\u0313", '\u1fe6': "\u03a5\u0342", '\u1fe7': "\u03a5\u0308\u0342", '\u1ff2': "\u1ffa\u0399",
	'\u1ff3': "\u03a9\u0399", '\u1ff4': "\u038f\u0399", '\u1ff6': "\u03a9\u0342", '\u1ff7': "\u03a9\u0342\u0399",
	'\u1ffc': "\u03a9\u0399", '\ufb00': "\u0046\u0046", '\ufb01': "\u0046\u0049", '\ufb02': "\u0046\u004c",
	'\ufb03': "\u0046\u0046\u0049", '\ufb04': "\u0046\u0046\u004c", '\ufb05': "\u0053\u0054", '\ufb06': "\u0053\u0054",
	'\ufb13': "\u0544\u0546", '\ufb14': "\u0544\u0535", '\ufb15': "\u0544\u053b", '\ufb16': "\u054e\u0546",
	'\ufb17': "\u0544\u053d",
}

// longFormList has the values of longForms, sorted.
var longFormList = slices.Sorted(maps.Values(longForms))

// caseless is a case-insensitive pattern: each character matches its lowercase or uppercase form. Characters outside
// the Basic Multilingual Plane match only themselves, as in AWS's engine, which compares UTF-16 code units.
type caseless struct {
	text  string      // the pattern with ASCII lowercased, and a placeholder for each other character that has two forms
	forms []caseForms // case forms of each placeholder in text, in order
}

// The placeholders in caseless.text are bytes that never occur in UTF-8.
const (
	withLongForm = 0xFE
	withTwoForms = 0xFF
)

// caseForms holds the two case forms of a character. For withLongForm, second is an index into longFormList.
type caseForms struct{ first, second uint16 }

func newCaseless(pattern string) caseless {
	text, all := make([]byte, 0, len(pattern)), []caseForms(nil)
	for _, c := range pattern {
		switch lower, upper, long := forms(c); {
		case long != "":
			i, _ := slices.BinarySearch(longFormList, long)
			text, all = append(text, withLongForm), append(all, caseForms{uint16(lower), uint16(i)})
		case c < utf8.RuneSelf || lower == upper && c != utf8.RuneError: // RuneError gets a placeholder, so that it also matches invalid bytes
			text = utf8.AppendRune(text, lower)
		default:
			text, all = append(text, withTwoForms), append(all, caseForms{uint16(lower), uint16(upper)})
		}
	}
	return caseless{string(text), slices.Clone(all)}
}

var lowerASCII = func() (table [256]byte) {
	for c := range table {
		if table[c] = byte(c); c >= 'A' && c <= 'Z' {
			table[c] += 'a' - 'A'
		}
	}
	return table
}()

// hasLongForm reports whether long occurs in text at offset at. For so few bytes, a loop is faster than a call.
func hasLongForm(text string, at int, long string) bool {
	if at < 0 || at+len(long) > len(text) {
		return false
	}
	for i := range len(long) {
		if text[at+i] != long[i] {
			return false
		}
	}
	return true
}

// isTwoBytes and twoBytes decode two-byte UTF-8, which covers most cased letters, without the cost of a call.
func isTwoBytes(a, b byte) bool { return a >= 0xC2 && a <= 0xDF && b&0xC0 == 0x80 }
func twoBytes(a, b byte) rune   { return rune(a&0x1F)<<6 | rune(b&0x3F) }

// prefixOf reports whether a text starts with the pattern, and how many of its bytes matched.
func (p *caseless) prefixOf(text string) (n int, ok bool) {
	pattern, next := p.text, 0
	for i := range len(pattern) {
		if n >= len(text) {
			return n, false
		}
		c := pattern[i]
		if c < withLongForm {
			if lowerASCII[text[n]] != c {
				return n, false
			}
			n++
			continue
		}
		f := p.forms[next]
		next++
		if c == withLongForm {
			if long := longFormList[f.second]; hasLongForm(text, n, long) {
				n += len(long)
				continue
			}
			f.second = f.first
		}
		found, size := rune(text[n]), 1
		if found >= utf8.RuneSelf {
			if n+1 < len(text) && isTwoBytes(text[n], text[n+1]) {
				found, size = twoBytes(text[n], text[n+1]), 2
			} else {
				found, size = utf8.DecodeRuneInString(text[n:])
			}
		}
		if found != rune(f.first) && found != rune(f.second) {
			return n, false
		}
		n += size
	}
	return n, true
}

// suffixOf reports whether a text ends with the pattern, and how many of its bytes matched.
func (p *caseless) suffixOf(text string) (n int, ok bool) {
	pattern, next, end := p.text, len(p.forms), len(text)
	for i := len(pattern) - 1; i >= 0; i-- {
		if end <= 0 {
			return len(text), false
		}
		c := pattern[i]
		if c < withLongForm {
			if lowerASCII[text[end-1]] != c {
				return len(text) - end, false
			}
			end--
			continue
		}
		next--
		f := p.forms[next]
		if c == withLongForm {
			if long := longFormList[f.second]; hasLongForm(text, end-len(long), long) {
				end -= len(long)
				continue
			}
			f.second = f.first
		}
		found, size := rune(text[end-1]), 1
		if found >= utf8.RuneSelf {
			if end >= 2 && isTwoBytes(text[end-2], text[end-1]) {
				found, size = twoBytes(text[end-2], text[end-1]), 2
			} else {
				found, size = utf8.DecodeLastRuneInString(text[:end])
			}
		}
		if found != rune(f.first) && found != rune(f.second) {
			return len(text) - end, false
		}
		end -= size
	}
	return len(text) - end, true
}

// matches reports whether text matches the pattern under the case-insensitive operator kind.
func (p *caseless) matches(e *evaluation, kind matchKind, text string) (ok bool) {
	var n int
	if kind == hasSuffixIgnoreCase {
		n, ok = p.suffixOf(text)
	} else {
		n, ok = p.prefixOf(text)
	}
	e.examined += comparisonCost + n + decodeCost*min(n, len(p.forms))
	return ok && (kind != equalsIgnoreCase || n == len(text))
}

// forms returns the lowercase and uppercase forms of c. If one form is several characters long, it is returned as long,
// and both lower and upper hold the other form.
func forms(c rune) (lower, upper rune, long string) {
	switch {
	case c >= 'a' && c <= 'z':
		return c, c - 'a' + 'A', ""
	case c >= 'A' && c <= 'Z':
		return c - 'A' + 'a', c, ""
	case c < utf8.RuneSelf || c > 0xFFFF:
		return c, c, ""
	}
	lower, upper = unicode15.LowerRune(c), unicode15.UpperRune(c)
	long = longForms[c]
	switch {
	case c == 'İ': // the only character whose lowercase form is long
		lower = upper
	case long != "":
		upper = lower
	}
	return lower, upper, long
}
