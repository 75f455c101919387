package trouble

import (
	"fmt"
	"strconv"
	"time"
)

const day = 24 * time.Hour

// count formats n with its noun, as in "1 message" or "2 messages".
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// span formats d, rounded down, in the largest unit that gives a count of at least two.
func span(d time.Duration) string {
	switch {
	case d >= 2*day:
		return count(int(d/day), "day")
	case d >= 2*time.Hour:
		return count(int(d/time.Hour), "hour")
	case d >= 2*time.Minute:
		return count(int(d/time.Minute), "minute")
	}
	return count(int(max(0, d)/time.Second), "second")
}

// seconds formats d as an attribute value: whole seconds, rounded up.
func seconds(d time.Duration) string { return strconv.Itoa(int((d + time.Second - 1) / time.Second)) }
