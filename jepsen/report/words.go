package report

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// maxText is the approximate length in bytes at which Printable truncates a text.
const maxText = 1000

// Printable converts text to a single line of bounded length, escaping control characters so it is safe for terminals.
func Printable(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case b.Len() >= maxText:
			return b.String() + "…"
		case strconv.IsPrint(r):
			b.WriteRune(r)
		default:
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}

// Number formats a count with commas as thousands separators.
func Number(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", Number(n/1000), n%1000)
}

// seconds formats a history timestamp, such as "12.345 s".
func seconds(t time.Duration) string { return fmt.Sprintf("%.3f s", t.Seconds()) }

// first returns at most the first n elements of list.
func first[T any](list []T, n int) []T { return list[:min(n, len(list))] }
