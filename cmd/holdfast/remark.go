package main

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// remark writes one line to stderr, whatever characters the text has.
func remark(out *console, text string) {
	if strings.ContainsFunc(text, isUnprintable) {
		text = strconv.Quote(text)
	}
	_, _ = fmt.Fprintln(out.stderr, text)
}

// countProgress returns a function that tells how far a count is, every other second at
// most. A total of 0 is not known.
func countProgress(out *console) func(what string, done, total int) {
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
		remark(out, text)
	}
}
