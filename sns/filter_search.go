package sns

import (
	"slices"
	"strings"
)

// This file holds the comparisons and searches of an evaluation. Each adds its cost to evaluation.examined.

// equal reports whether a == b. It is charged per block of bytesPerBlock bytes, because they are compared at once.
func (e *evaluation) equal(a, b string) bool {
	e.examined += comparisonCost
	if len(a) != len(b) {
		return false
	}
	e.examined += len(a) / bytesPerBlock
	return a == b
}

func (e *evaluation) hasPrefix(text, prefix string) bool {
	return e.equal(text[:min(len(text), len(prefix))], prefix)
}

func (e *evaluation) hasSuffix(text, suffix string) bool {
	return e.equal(text[max(0, len(text)-len(suffix)):], suffix)
}

// floor returns the last element of sorted that is not greater than text, or the first element if there is none.
func (e *evaluation) floor(sorted []string, text string, compare func(a, b string) int) string {
	for len(sorted) > 1 {
		middle := len(sorted) / 2
		e.examined += 2*comparisonCost + min(len(text), len(sorted[middle]))/4
		if compare(sorted[middle], text) <= 0 {
			sorted = sorted[middle:]
		} else {
			sorted = sorted[:middle]
		}
	}
	return sorted[0]
}

func (e *evaluation) containsText(sorted []string, text string) bool {
	return len(sorted) > 0 && e.equal(text, e.floor(sorted, text, strings.Compare))
}

func (e *evaluation) compareNumbers(a, b *decimal) int {
	e.examined += 2*comparisonCost + 2*min(len(a.digits), len(b.digits))
	return compareDecimals(a, b)
}

func (e *evaluation) containsNumber(sorted []decimal, n *decimal) bool {
	for len(sorted) > 0 {
		middle := len(sorted) / 2
		switch order := e.compareNumbers(n, &sorted[middle]); {
		case order < 0:
			sorted = sorted[:middle]
		case order > 0:
			sorted = sorted[middle+1:]
		default:
			return true
		}
	}
	return false
}

func (e *evaluation) containsAddress(sorted []address, a *address) bool {
	for len(sorted) > 0 {
		middle := len(sorted) / 2
		e.examined += 2 * comparisonCost
		switch order := a.compare(&sorted[middle]); {
		case order < 0:
			sorted = sorted[:middle]
		case order > 0:
			sorted = sorted[middle+1:]
		default:
			return true
		}
	}
	return false
}

// sortAffixes sorts prefixes or suffixes, moves those that a shorter one makes redundant to the end, and returns the
// number n of the others. In texts[:n], only the element that evaluation.floor finds for a text can match it.
func sortAffixes(texts []string, compare func(a, b string) int, has func(text, affix string) bool) (n int32) {
	slices.SortFunc(texts, compare)
	for i, text := range texts {
		if n == 0 || !has(text, texts[n-1]) {
			texts[n], texts[i] = text, texts[n]
			n++
		}
	}
	return n
}

// compareFromEnd orders texts as if they were reversed.
func compareFromEnd(a, b string) int {
	i, j := len(a), len(b)
	for i >= 8 && j >= 8 && a[i-8:i] == b[j-8:j] {
		i, j = i-8, j-8
	}
	for ; i > 0 && j > 0; i, j = i-1, j-1 {
		if a[i-1] != b[j-1] {
			return int(a[i-1]) - int(b[j-1])
		}
	}
	return i - j
}

// commonPrefix returns the length in bytes of the longest common prefix of a and b.
func commonPrefix(a, b string) (n int) {
	for n+8 <= len(a) && n+8 <= len(b) && a[n:n+8] == b[n:n+8] {
		n += 8
	}
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// maxShortPart is the longest substring that strings.Index finds in linear time with a small constant.
const maxShortPart = 31

// search returns the end offset of the first occurrence of part in text, or -1. It runs in linear time: it finds the
// start of a long part with strings.Index, and continues with the Knuth-Morris-Pratt algorithm.
func (e *evaluation) search(text, part string) (end int) {
	if len(text) < len(part) {
		return -1
	}
	start, borders := part[:min(len(part), maxShortPart)], []int32(nil)
	for matched := 0; matched < len(part); {
		if matched < len(start) {
			rest := text[end-matched:]
			i := strings.Index(rest, start)
			if i < 0 {
				e.examined += comparisonCost + len(rest)
				return -1
			}
			e.examined += comparisonCost + i + len(start)
			end, matched = end-matched+i+len(start), len(start)
		}
		n := commonPrefix(text[end:], part[matched:])
		e.examined += comparisonCost + n
		if end, matched = end+n, matched+n; matched == len(part) {
			break
		}
		if end == len(text) {
			return -1
		}
		if borders == nil {
			borders = e.bordersOf(part)
		}
		// If the matched prefix is periodic, skip further repetitions of the period in text: each would fail in the
		// same way.
		if period := matched - int(borders[matched]); 2*period <= matched {
			n = commonPrefix(text[end:], text[end-period:])
			if e.examined += n; n >= period {
				end += n - n%period
				continue
			}
		}
		for matched = int(borders[matched]); matched >= len(start) && end < len(text) && text[end] != part[matched]; {
			e.examined += 2
			matched = int(borders[matched])
		}
	}
	return end
}

// bordersOf returns the KMP failure table: for each prefix of text, the length of its longest proper prefix that is
// also its suffix.
func (e *evaluation) bordersOf(text string) []int32 {
	e.examined += 2 * len(text)
	e.borders = zeroed(e.borders, len(text)+1)
	var border int32
	for i := 1; i < len(text); i++ {
		for border > 0 && text[i] != text[border] {
			border = e.borders[border]
		}
		if text[i] == text[border] {
			border++
		}
		e.borders[i+1] = border
	}
	return e.borders
}
