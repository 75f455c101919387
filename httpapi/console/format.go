package console

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"
)

// integer converts a template argument of any integer type to int64.
func integer(n any) int64 { return reflect.ValueOf(n).Convert(reflect.TypeFor[int64]()).Int() }

// number formats an integer with thousands separators: 12,345.
func number(n any) string {
	text := fmt.Sprintf("%d", n)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// plural formats a count with its noun: "1 message", "2 messages", "2 buses", "2 policies".
func plural(n any, noun string) string {
	switch stem, endsInY := strings.CutSuffix(noun, "y"); {
	case integer(n) == 1:
		return "1 " + noun
	case endsInY && strings.TrimRight(stem, "aeou") == stem:
		noun = stem + "ie"
	case strings.HasSuffix(noun, "s"), strings.HasSuffix(noun, "x"), strings.HasSuffix(noun, "ch"):
		noun += "e"
	}
	return number(n) + " " + noun + "s"
}

// rate formats a number, with decimals only if it is small: 0.02, 1.5, 1,200.
func rate(perSecond float64) string {
	if math.Abs(perSecond) < 10 {
		return fmt.Sprintf("%.2g", math.Round(perSecond*100)/100)
	}
	return number(int64(math.Round(perSecond)))
}

// size formats a number of bytes: 512 B, 1.5 KiB, 20 GiB.
func size(bytes any) string {
	value, units := float64(integer(bytes)), []string{"B", "KiB", "MiB", "GiB", "TiB"}
	for value >= 1024 && len(units) > 1 {
		value, units = value/1024, units[1:]
	}
	return rate(value) + " " + units[0]
}

// age formats a duration in milliseconds using its two largest units, rounded down: 45 s, 3 h 20 min.
func age(ms any) string {
	const minute, hour, day = 60, 60 * 60, 24 * 60 * 60
	switch s := max(0, integer(ms)/1000); {
	case s >= day:
		return twoUnits(s/day, "d", s%day/hour, "h")
	case s >= hour:
		return twoUnits(s/hour, "h", s%hour/minute, "min")
	case s >= minute:
		return twoUnits(s/minute, "min", s%minute, "s")
	default:
		return fmt.Sprintf("%d s", s)
	}
}

func twoUnits(large int64, largeUnit string, small int64, smallUnit string) string {
	if small == 0 {
		return fmt.Sprintf("%d %s", large, largeUnit)
	}
	return fmt.Sprintf("%d %s %d %s", large, largeUnit, small, smallUnit)
}

func utc(ms any) time.Time { return time.UnixMilli(integer(ms)).UTC() }

// sentence ends an error message with a period. The style sheet capitalizes the first letter.
func sentence(text string) string { return strings.TrimSuffix(text, ".") + "." }

func capitalized(word string) string { return strings.ToUpper(word[:1]) + word[1:] }
