package sns_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/sns"
)

// TestEventPatternAgainstNaive compares event patterns with the naive filter policy engine. Wide patterns have up to
// eleven keys in arrays. Each key occurs at only one place in the event, so the stricter rule for more than five such
// keys must give the same outcome.
func TestEventPatternAgainstNaive(t *testing.T) {
	var matched, total [2]int // index 0 counts narrow patterns, index 1 wide patterns
	for seed := range uint64(testenv.Size(t, 60, 1_000, 10_000)) {
		g, wide := generator{rand.New(rand.NewPCG(seed, 7)), seed%4 >= 2}, seed%2
		newPattern, newEvent := func() string { return g.policyObject(2) }, func() string { return g.object(3) }
		if wide == 1 {
			newPattern, newEvent = g.widePattern, g.wideEvent
		}
		var events []generated
		for range 20 {
			text := newEvent()
			events = append(events, generated{text, sns.NewPayload(nil, text), naiveBody(text)})
		}
		for range 20 {
			text := newPattern()
			p, err := sns.ParseEventPattern(text)
			if err != nil {
				continue // the random pattern exceeds a limit
			}
			n, _ := parseNode(text)
			branches := naiveBranches(n, "", []wish{{}})
			for _, event := range events {
				want := naiveMatches(branches, event.naive.leaves)
				if got, decided := p.Match(event.payload); got != want || !decided {
					t.Fatalf("seed %d: %s on %s: got %v, decided %v, want %v", seed, text, event.text, got, decided, want)
				}
				if total[wide]++; want {
					matched[wide]++
				}
			}
		}
	}
	t.Logf("%v of %v matched", matched, total)
	for i := range total {
		if total[i] < 5_000 || matched[i] < total[i]/20 || matched[i] > total[i]*19/20 {
			t.Error("the generated cases are too one-sided")
		}
	}
}

// wideShape builds the JSON object of a wide pattern or event: two sibling arrays, one of which has two more arrays in
// each element.
func wideShape(leaves func(names ...string) []string, nest func(name string, members func() []string) string) string {
	inner := func(names ...string) func() []string { return func() []string { return leaves(names...) } }
	outer := func() []string {
		return append(leaves("a", "b", "c"), nest("p", inner("d", "e")), nest("q", inner("f", "g")))
	}
	return "{" + strings.Join(append(leaves("top"), nest("r", outer), nest("s", inner("h", "i"))), ",") + "}"
}

func (g generator) widePattern() string {
	return wideShape(func(names ...string) (members []string) {
		for _, name := range names {
			conditions := g.pick(`"x"`, `"x"`, `"x"`, `{"exists":true}`, `"x","y"`, `{"anything-but":"y"}`, `"x",{"exists":false}`, `"x"`, `"x"`, `{"exists":false}`)
			members = append(members, fmt.Sprintf(`%q:[%s]`, name, conditions))
		}
		return members
	}, func(name string, members func() []string) string {
		return fmt.Sprintf(`%q:{%s}`, name, strings.Join(members(), ","))
	})
}

func (g generator) wideEvent() string {
	return wideShape(func(names ...string) (members []string) {
		for _, name := range names {
			if g.IntN(6) > 0 {
				members = append(members, fmt.Sprintf(`%q:%s`, name, g.pick(`"x"`, `"x"`, `"x"`, `"x"`, `"x"`, `"y"`, `["y","x"]`)))
			}
		}
		return members
	}, func(name string, members func() []string) string {
		return fmt.Sprintf(`%q:[%s]`, name, g.list(3, func() string { return "{" + strings.Join(members(), ",") + "}" }))
	})
}
