package policy

import (
	"net/netip"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/pure/unicode15"
)

// test compares a request value (given) with a policy value (wanted). The caller charges the budget for one pass over
// both strings. A test that does more work must charge b for the rest.
type test func(b *budget, given, wanted string) bool

func stringEquals(_ *budget, given, wanted string) bool { return given == wanted }
func equalsFold(_ *budget, given, wanted string) bool   { return unicode15.EqualFold(given, wanted) }

// In a pattern, these bytes stand for a literal * and ?. They cannot occur in a policy or request, because JSON and
// ARNs contain no unescaped control characters.
const (
	literalStar     = '\x01'
	literalQuestion = '\x02'
)

// literal escapes the wildcards in a string, giving a pattern that matches only that string.
var literal = strings.NewReplacer("*", string(literalStar), "?", string(literalQuestion))

// matches reports whether one byte of a pattern matches one byte of text.
func matches(text, pattern byte) bool {
	switch pattern {
	case '?':
		return true
	case literalStar:
		return text == '*'
	case literalQuestion:
		return text == '?'
	}
	return pattern == text
}

// like reports whether text matches pattern, in which * matches any run of characters and ? any single character. It
// returns false once the budget is exceeded.
func like(b *budget, text, pattern string) bool {
	return text == pattern || isLike(b, text, pattern, matches) // most patterns have no wildcards
}

// likeFold is the same as like, but ignores the case of ASCII letters.
func likeFold(b *budget, text, pattern string) bool {
	return isLike(b, text, pattern, func(text, pattern byte) bool { return matches(lower(text), lower(pattern)) })
}

func lower(c byte) byte {
	if c >= 'A' && c <= 'Z' {
		c += 'a' - 'A'
	}
	return c
}

func isLike(b *budget, text, pattern string, matches func(text, pattern byte) bool) bool {
	t, p := 0, 0
	star, after := -1, 0 // backtracking state: index of the last *, and the end of its match in text
	for t < len(text) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, after = p, t
			p++
		case p < len(pattern) && matches(text[t], pattern[p]):
			t += width(text[t:], pattern[p])
			p++
		case star < 0, !b.spend(p - star): // backtracking is charged for the part that must be matched again
			return false
		default:
			after += width(text[after:], '?')
			p, t = star+1, after
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}

// width returns how many bytes of text a pattern byte consumes: a whole rune for ?, otherwise one.
func width(text string, pattern byte) int {
	if pattern != '?' {
		return 1
	}
	for i := range text {
		if i > 0 {
			return i
		}
	}
	return len(text)
}

// arnParts is the number of colon-separated parts in an ARN. The last part may itself contain colons.
const arnParts = 6

// arnLike matches an ARN against a pattern part by part, so a * does not extend into the next part.
func arnLike(b *budget, given, wanted string) bool {
	if wanted == "*" {
		return true
	}
	if given == wanted {
		return strings.HasPrefix(given, "arn:") && strings.Count(given, ":") >= arnParts-1
	}
	g, w := strings.SplitN(given, ":", arnParts), strings.SplitN(wanted, ":", arnParts)
	if len(g) != arnParts || len(w) != arnParts || g[0] != "arn" {
		return false
	}
	for i := range g {
		if !like(b, g[i], w[i]) {
			return false
		}
	}
	return true
}

// numeric returns a test that parses both values as numbers and compares them with fits.
func numeric(fits func(given, wanted float64) bool) test {
	return func(_ *budget, given, wanted string) bool {
		g, err := strconv.ParseFloat(given, 64)
		if err != nil {
			return false
		}
		w, err := strconv.ParseFloat(wanted, 64)
		return err == nil && fits(g, w)
	}
}

var (
	numericEquals         = numeric(func(given, wanted float64) bool { return given == wanted })
	numericLess           = numeric(func(given, wanted float64) bool { return given < wanted })
	numericLessOrEqual    = numeric(func(given, wanted float64) bool { return given <= wanted })
	numericGreater        = numeric(func(given, wanted float64) bool { return given > wanted })
	numericGreaterOrEqual = numeric(func(given, wanted float64) bool { return given >= wanted })
)

// dateForms are the forms of dates in policies (W3C, "Date and Time Formats").
var dateForms = []string{
	time.RFC3339Nano, "2006-01-02T15:04Z07:00", "2006-01-02", "2006-01", "2006",
}

// parseDate parses a date in one of dateForms, or Unix seconds. A four-digit number is read as a year.
func parseDate(text string) (time.Time, bool) {
	for _, form := range dateForms {
		if t, err := time.Parse(form, text); err == nil {
			return t, true
		}
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	return time.Unix(seconds, 0), err == nil
}

// date returns a test that parses both values as dates and calls fits with given.Compare(wanted).
func date(fits func(order int) bool) test {
	return func(_ *budget, given, wanted string) bool {
		g, ok := parseDate(given)
		if !ok {
			return false
		}
		w, ok := parseDate(wanted)
		return ok && fits(g.Compare(w))
	}
}

var (
	dateEquals         = date(func(order int) bool { return order == 0 })
	dateLess           = date(func(order int) bool { return order < 0 })
	dateLessOrEqual    = date(func(order int) bool { return order <= 0 })
	dateGreater        = date(func(order int) bool { return order > 0 })
	dateGreaterOrEqual = date(func(order int) bool { return order >= 0 })
)

// addressIn reports whether the IP address given is in the CIDR block wanted, or equals the address wanted.
func addressIn(_ *budget, given, wanted string) bool {
	a, err := netip.ParseAddr(given)
	if err != nil {
		return false
	}
	a = a.Unmap()
	if block, err := netip.ParsePrefix(wanted); err == nil {
		return block.Contains(a)
	}
	w, err := netip.ParseAddr(wanted)
	return err == nil && w.Unmap() == a
}
