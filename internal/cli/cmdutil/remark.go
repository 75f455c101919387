package cmdutil

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Remark writes text to stderr as a single line, quoted if it contains unprintable characters.
func Remark(out *Console, text string) {
	if strings.ContainsFunc(text, IsUnprintable) {
		text = strconv.Quote(text)
	}
	_, _ = fmt.Fprintln(out.Stderr, text)
}

// CountProgress returns a function that prints progress to stderr at most once every two seconds. Pass a total of 0 if
// the total is unknown.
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

// ProgressEvery is the interval between progress reports of a command that is waiting.
const ProgressEvery = time.Second
