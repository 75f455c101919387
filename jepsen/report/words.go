package report

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// maxText is about how many bytes of one text are shown.
const maxText = 1000

// Printable makes any text one line of bounded length that no terminal takes for a command.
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

// Number writes a count with commas between its thousands.
func Number(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", Number(n/1000), n%1000)
}

// seconds writes a time of the history.
func seconds(t time.Duration) string { return fmt.Sprintf("%.3f s", t.Seconds()) }

// first returns at most n of a list.
func first[T any](list []T, n int) []T { return list[:min(n, len(list))] }
