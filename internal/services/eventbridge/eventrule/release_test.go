package eventrule_test

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"holdfast.internal/internal/services/eventbridge/eventrule"
)

// Target inputs and their step counts are replicated, so they must not change between releases. The digest comes from
// running this test on the release with state version 5. Never change it.
func TestInputsEqualStateVersion5(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	several := func(most int, separator string, item func() string) string {
		items := make([]string, random.IntN(most+1))
		for i := range items {
			items[i] = item()
		}
		return strings.Join(items, separator)
	}
	var value func(depth int) string
	value = func(depth int) string {
		switch n := random.IntN(5); {
		case depth == 0 || n == 0:
			return pick(`1`, `null`, `""`, `"]}\""`, `"\\"`, `"`+strings.Repeat("[", 700)+`"`)
		case n == 1:
			return "[ " + several(3, ",", func() string { return value(depth - 1) }) + "]"
		}
		return "{" + several(4, " ,", func() string { return pick(`"a"`, `"b"`, `"\u0061"`, `"0"`, `"a.b"`) + ": " + value(depth-1) }) + "}"
	}
	randomPath := func() string {
		return pick("$", "$.detail", "$.detail") + several(3, "", func() string { return pick(".a", ".a", ".b", ".0", "[0]", "[1]", "[02]") })
	}
	digest := sha256.New()
	for range 500 {
		e := eventrule.NewEvent(`{"id":` + value(1) + `,"detail":` + value(4) + pick("", "", `,"detail":`+value(3)) + `}`)
		for range 10 {
			transformer := template(pick(`[<x>,<y>,<z>]`, `"<x> <y>"`, `{"k":"<z>","e":<aws.events.event>}`))
			for _, name := range []string{"x", "y", "z"} {
				transformer.Paths = append(transformer.Paths, eventrule.NamedPath{Name: name, Path: randomPath()})
			}
			for _, c := range []eventrule.InputConfig{path(randomPath()), transformer} {
				in := compile(t, c)
				body, steps, failure := in.Apply(e, rule, 0)
				fmt.Fprintln(digest, body, steps, failure, in.Size())
			}
		}
	}
	if got, want := fmt.Sprintf("%.8x", digest.Sum(nil)), "d42c5d8990791d1c"; got != want {
		t.Errorf("got digest %s, want %s", got, want)
	}
}
