package cmdutil

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Remark writes one line to stderr, whatever characters the text has.
func Remark(out *Console, text string) {
	if strings.ContainsFunc(text, IsUnprintable) {
		text = strconv.Quote(text)
	}
	_, _ = fmt.Fprintln(out.Stderr, text)
}

// CountProgress returns a function that tells how far a count is, every other second at
// most. A total of 0 is not known.
func CountProgress(out *Console) func(what string, done, total int) {
	told := time.Now()
	return func(what string, done, total int) {
		if time.Since(told) < 2*time.Second {
			return
		}
		told = time.Now()
		text := fmt.Sprintf("%s: %d", what, done)
		if total > 0 {
			text += fmt.Sprintf(" of %d (%d%%)", total, 100*done/total)
		}
		Remark(out, text)
	}
}

// ProgressEvery is how often a command that waits reports its progress.
const ProgressEvery = time.Second
