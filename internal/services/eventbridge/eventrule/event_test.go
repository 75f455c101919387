package eventrule_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/sns"
)

func join(n int, text string) string { return strings.Join(numbered(n, text), ",") }

func pattern(t *testing.T, text string) *sns.EventPattern {
	t.Helper()
	p, err := sns.ParseEventPattern(text)
	if err != nil {
		t.Fatalf("%.100s: %v", text, err)
	}
	return p
}

func TestSevenKeysMustBeMetByOneElement(t *testing.T) {
	p := pattern(t, `{"source":["shop"],"detail":{"items":{`+join(7, `"k#":[1]`)+`}}}`)
	six, seventh := join(6, `"k#":1`), `"k6":1`
	for items, want := range map[string]bool{
		`{` + six + `},{` + six + `,` + seventh + `}`: true,
		`{` + six + `},{` + seventh + `}`:             false,
	} {
		if got, _, failure := newEvent(`{"items":[` + items + `]}`).Match(p); got != want || failure != nil {
			t.Errorf("%s: got %v, %v", items, got, failure)
		}
	}
}

func TestUndecidedMatchIsAFailure(t *testing.T) {
	text := `{"detail":{"a":[` + join(200, `{"prefix":"#"}`) + `]}}`
	expensive := pattern(t, text)
	e := newEvent(`{"a":[` + join(30_000, "1") + `]}`)
	if matched, _, failure := e.Match(expensive); matched || failure != eventrule.ErrPatternTooExpensive {
		t.Errorf("got %v, %v", matched, failure)
	}
	if matched, _, failure := e.Match(pattern(t, `{"detail":{"a":[1]}}`)); !matched || failure != nil {
		t.Errorf("the next rule: got %v, %v", matched, failure)
	}
}

func TestStepsDoNotDependOnEarlierWork(t *testing.T) {
	detail := `{"a":[` + join(5000, `"#"`) + `]}`
	single, branching := pattern(t, `{"detail":{"a":["4999"]}}`), pattern(t, `{"detail":{"a":["4998"],"$or":[{"b":[1]},{"c":[1]}]}}`)
	in := compile(t, template(`[<a>,<aws.events.event>]`, "a"))
	shared := newEvent(detail)
	for i, p := range []*sns.EventPattern{single, single, branching, single, branching, branching, branching, single} {
		shared.StateVersion = uint32(5 + i%2)
		fresh := func() *eventrule.Event {
			e := newEvent(detail)
			e.StateVersion = shared.StateVersion
			return e
		}
		_, got, _ := shared.Match(p)
		if _, want, _ := fresh().Match(p); got != want || got == 0 {
			t.Errorf("match %d: got %d steps, and %d with a new event", i, got, want)
		}
		_, got, _ = in.Apply(shared, rule, 0)
		if _, want, _ := in.Apply(fresh(), rule, 0); got != want || got == 0 {
			t.Errorf("input %d: got %d steps, and %d with a new event", i, got, want)
		}
	}
}

func TestEventIsParsedOnce(t *testing.T) {
	e := newEvent(`{"a":{"b":1}}`)
	p, q, in := pattern(t, `{"source":["shop"]}`), pattern(t, `{"source":["other"]}`), compile(t, path("$.detail.a.b"))
	if allocs := testing.AllocsPerRun(100, func() { e.Match(p); e.Match(q); in.Apply(e, rule, 0) }); allocs != 0 {
		t.Errorf("got %v allocations after the first use", allocs)
	}
}

func TestExplainMarksTheKeysThatFail(t *testing.T) {
	text := `{"source":["shop"],"detail":{` + join(6, `"k#":[1]`) + `}}`
	lines := newEvent(`{`+join(4, `"k#":1`)+`,"k4":2}`).Explain(pattern(t, text), text)
	got := slices.DeleteFunc(lines, func(l sns.FilterLine) bool { return l.Objection == 0 })
	want := []sns.FilterLine{{Text: `    "k4": [1],`, Objection: sns.ValueDiffers, Found: "2"}, {Text: `    "k5": [1]`, Objection: sns.KeyMissing}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

// retained returns the heap bytes that one result of build keeps alive.
func retained(build func() any) int {
	kept := make([]any, 100)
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
	return (int(after.HeapAlloc) - int(before.HeapAlloc)) / len(kept)
}

func TestSizeBoundsTheMemory(t *testing.T) {
	check := func(name string, size int, build func() any) {
		const noise = 100
		got := retained(build)
		t.Logf("%s: %d bytes, Size %d", name, got, size)
		if got > size+noise {
			t.Errorf("%s: takes %d bytes, but its Size is %d", name, got, size)
		}
	}
	or := func(key string) string { return `"$or":[` + join(10, `{"`+key+`":[#]}`) + `]` }
	for name, text := range map[string]string{
		"typical":   `{"source":["shop"],"detail-type":["placed"],"detail":{"total":[{"numeric":[">",100]}]}}`,
		"branches":  `{` + or("a") + `,` + or("b") + `,` + or("c") + `,` + join(5, `"k#":[1]`) + `}`,
		"long keys": `{"` + strings.Repeat(strings.Repeat("n", 53)+".", 62) + `n":{` + join(64, `"#":[1]`) + `}}`,
		"numbers":   `{"a":[` + join(2040, "1") + `]}`,
		"wildcards": `{"a":[{"anything-but":{"wildcard":[` + join(280, `"*a*b*c*d*e"`) + `]}}]}`,
		"operators": `{"a":[` + join(170, `{"numeric":["=",#]}`) + `]}`,
	} {
		check(name, pattern(t, text).Size(), func() any { return pattern(t, text) })
	}
	c := template(`"`+strings.Repeat("<0>", 2500)+join(100, "<#>")+`"`, numbered(100, "#")...)
	check("template", compile(t, c).Size(), func() any { return compile(t, c) })
}
