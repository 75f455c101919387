package eventrule_test

import (
	"runtime"
	"strings"
	"testing"

	"holdfast.internal/internal/services/eventbridge/eventrule"
)

func TestPathsNeedNoParsedEvent(t *testing.T) {
	for name, detail := range map[string]string{
		"long array":   `{"a":[` + strings.Repeat("1,", 400_000) + `2],"z":3}`,
		"many members": `{"a":{` + join(80_000, `"#":1`) + `},"z":3}`,
	} {
		e, inputs := newEvent(detail), []*eventrule.Input{
			compile(t, path("$.detail.z")), compile(t, path("$.detail.a[400000]")), compile(t, template(`[<z>,<aws.events.event>]`, "z")),
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for _, in := range inputs {
			if _, _, failure := in.Apply(e, rule, 0); failure != nil {
				t.Fatal(failure)
			}
		}
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 32<<10 {
			t.Errorf("%s: allocated %d bytes for an event of %d", name, allocated, len(e.JSON()))
		}
	}
}

func TestCachedPathsAreBounded(t *testing.T) {
	var inputs []*eventrule.Input
	for _, text := range numbered(3000, "$.k#") {
		inputs = append(inputs, compile(t, path(text)))
	}
	got := retained(func() any {
		e := eventrule.NewEvent(`{}`)
		for _, in := range inputs {
			in.Apply(e, rule, 0)
		}
		return e
	})
	if got > 128<<10 {
		t.Errorf("an event keeps %d bytes", got)
	}
}
