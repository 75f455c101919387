package sns

import "cmp"

// maxExponent is the largest exponent magnitude that is parsed exactly. Larger exponents are clamped to it.
const maxExponent = 1 << 40

// decimal is an exact decimal number with the value 0.digits × 10^exponent.
type decimal struct {
	digits   string // no leading or trailing zeros; a decimal point in it is ignored; "" means zero
	exponent int64
	negative bool
}

// parseDecimal parses a JSON number. It also accepts a plus sign, leading zeros, and a point with digits on only one
// side.
func parseDecimal(text string) (d decimal, ok bool) {
	rest := text
	if rest != "" && (rest[0] == '-' || rest[0] == '+') {
		d.negative = rest[0] == '-'
		rest = rest[1:]
	}
	digits, point, count := rest, -1, 0
	for i := 0; i < len(digits); i++ {
		switch c := digits[i]; {
		case c >= '0' && c <= '9':
			count++
		case c == '.' && point < 0:
			point = i
		case c == 'e' || c == 'E':
			digits = rest[:i]
			if d.exponent, ok = parseExponent(rest[i+1:]); !ok {
				return decimal{}, false
			}
		default:
			return decimal{}, false
		}
	}
	if count == 0 {
		return decimal{}, false
	}
	if point < 0 {
		point = len(digits)
	}
	first, last := 0, len(digits)
	for first < last && (digits[first] == '0' || digits[first] == '.') {
		first++
	}
	for last > first && (digits[last-1] == '0' || digits[last-1] == '.') {
		last--
	}
	if d.digits = digits[first:last]; d.digits == "" {
		return decimal{}, true
	}
	if first < point {
		d.exponent += int64(point - first)
	} else {
		d.exponent -= int64(first - point - 1)
	}
	return d, true
}

func parseExponent(text string) (exponent int64, ok bool) {
	negative := false
	if text != "" && (text[0] == '-' || text[0] == '+') {
		negative = text[0] == '-'
		text = text[1:]
	}
	for i := range len(text) {
		if text[i] < '0' || text[i] > '9' {
			return 0, false
		}
		exponent = min(exponent*10+int64(text[i]-'0'), maxExponent)
	}
	if negative {
		exponent = -exponent
	}
	return exponent, text != ""
}

// compareDecimals returns -1, 0 or 1 as d is less than, equal to or greater than e.
func compareDecimals(d, e *decimal) int {
	if d.negative != e.negative || d.digits == "" || e.digits == "" {
		return max(-1, min(1, d.sign()-e.sign()))
	}
	c := compareMagnitudes(d, e)
	if d.negative {
		return -c
	}
	return c
}

func (d decimal) compare(e decimal) int { return compareDecimals(&d, &e) }

func (d decimal) sign() int {
	switch {
	case d.digits == "":
		return 0
	case d.negative:
		return -1
	}
	return 1
}

func compareMagnitudes(d, e *decimal) int {
	if d.exponent != e.exponent {
		if d.exponent < e.exponent {
			return -1
		}
		return 1
	}
	if d.digits[0] != e.digits[0] {
		return cmp.Compare(d.digits[0], e.digits[0])
	}
	i := commonPrefix(d.digits, e.digits)
	j := i
	for {
		if i < len(d.digits) && d.digits[i] == '.' {
			i++
		}
		if j < len(e.digits) && e.digits[j] == '.' {
			j++
		}
		switch {
		case i == len(d.digits) && j == len(e.digits):
			return 0
		case i == len(d.digits):
			return -1
		case j == len(e.digits):
			return 1
		case d.digits[i] < e.digits[j]:
			return -1
		case d.digits[i] > e.digits[j]:
			return 1
		}
		i++
		j++
	}
}

// IsNumber reports whether text is a number that filter policies can compare, as a Number attribute's value must be.
func IsNumber(text string) bool {
	_, ok := parseDecimal(text)
	return ok
}
