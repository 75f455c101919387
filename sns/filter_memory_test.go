package sns_test

import (
	"runtime"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

// heapOf calls build the given number of times and returns the average heap bytes that one result retains.
func heapOf(results int, build func() any) int {
	kept := make([]any, results)
	var before, after runtime.MemStats
	runtime.GC()
	runtime.GC() // empties sync.Pools
	runtime.ReadMemStats(&before)
	for i := range kept {
		kept[i] = build()
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(kept)
	return (int(after.HeapAlloc) - int(before.HeapAlloc)) / results
}

func TestParsedMessageTakesAtMost13TimesItsText(t *testing.T) {
	array := func(element string) string {
		return `{"a":[` + strings.Repeat(element+",", 200_000/len(element+",")) + element + `]}`
	}
	pattern := eventPattern(t, `{"a":{`+numbered(6, `"k#":[1]`)+`}}`)
	for name, body := range map[string]string{
		"short numbers":     array("1"),
		"longer numbers":    array("100"),
		"escapes":           `{"b":"\n",` + array("1")[1:],
		"addresses":         array(`"::"`),
		"elements":          array("[1]"),
		"nested arrays":     array(strings.Repeat("[", 900) + strings.Repeat("]", 900)),
		"records":           array(`{"id":"0f8fad5b","price":10.5,"tags":["a","b"]}`),
		"members":           `{` + numbered(20_000, `"#":1`) + `}`,
		"dotted names":      `{` + numbered(10_000, `"#.a":1,"#.b":1`) + `}`,
		"nested objects":    `{` + numbered(50, `"#":`+strings.Repeat(`{"":`, 900)+"1"+strings.Repeat("}", 900)) + `}`,
		"commas and colons": `{"a":"` + strings.Repeat(",:", 100_000) + `"}`,
		"values of a match": `{"a":[{` + numbered(6, `"k#":[`+numbered(16_000, "1")+`]`) + `}]}`,
	} {
		got := heapOf(2, func() any {
			m := sns.NewPayload(nil, body)
			if _, decided := pattern.Match(m); !decided {
				t.Fatalf("%s: not decided", name)
			}
			return m
		})
		if t.Logf("%s: %.1f times", name, float64(got)/float64(len(body))); got > 13*len(body) {
			t.Errorf("%s: %d bytes for a text of %d", name, got, len(body))
		}
	}
}

// Both the estimate and the measurement include the source text, which the owner of a pattern or policy counts. Long
// strings are overestimated by slightly more than a factor of two, because most are not copied.
func TestEstimatedSizesAreWithinAboutAFactorOfTwo(t *testing.T) {
	if testenv.Race {
		t.Skip("the race detector pads small allocations")
	}
	check := func(name, text string, compile func(text string) interface{ Size() int }) {
		estimate := len(text) + compile(text).Size()
		got := heapOf(50, func() any { return [2]any{compile(text), strings.Clone(text)} })
		if t.Logf("%s: %d bytes, estimated %d", name, got, estimate); got > 2*estimate || estimate > got*9/4 {
			t.Errorf("%s: takes %d bytes, but is estimated at %d", name, got, estimate)
		}
	}
	for name, text := range map[string]string{
		"smallest":      `{"a":[1]}`,
		"typical":       `{"source":["shop"],"type":["placed","paid"],"detail":{"total":[{"numeric":[">",100]}]}}`,
		"branches":      `{"$or":[` + numbered(12, `{"a":[#]}`) + `],"$or":[` + numbered(12, `{"b":[#]}`) + `],"c":[1]}`,
		"long key":      `{"` + strings.Repeat(strings.Repeat("n", 53)+".", 62) + `n":[1]}`,
		"strings":       `{"a":[` + numbered(150, `"customer-#"`) + `]}`,
		"long string":   `{"a":["` + strings.Repeat("x", 4000) + `"]}`,
		"numbers":       `{"a":[` + numbered(150, "#") + `]}`,
		"operators":     `{"a":[` + numbered(150, `{"numeric":["=",#]}`) + `]}`,
		"prefixes":      `{"a":[` + numbered(150, `{"prefix":"#"}`) + `]}`,
		"wildcards":     `{"a":[{"anything-but":{"wildcard":[` + numbered(10, `"*a*b*#"`) + `]}}]}`,
		"ignoring case": `{"a":[{"equals-ignore-case":"` + strings.Repeat("É", 3000) + `"}]}`,
		"caseless list": `{"a":[{"anything-but":{"equals-ignore-case":[` + numbered(500, `"É#"`) + `]}}]}`,
	} {
		check("pattern, "+name, text, func(text string) interface{ Size() int } { return eventPattern(t, text) })
		check("policy, "+name, text, func(text string) interface{ Size() int } { return filterPolicy(t, text) })
	}
}
