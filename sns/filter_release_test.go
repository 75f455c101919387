package sns_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"holdfast.internal/sns"
)

// Match outcomes, Work and Size affect replicated state, so changing them would break the replay of old logs. The
// digests were computed by running this test on the release with state version 5. Never change them.
func TestMatchingEqualsStateVersion5(t *testing.T) {
	for _, tt := range []struct {
		name, digest  string
		pattern, body func(g generator) string
	}{
		{"all operators", "5095f4cfbaefbf7d", func(g generator) string { return g.policyObject(2) }, func(g generator) string { return g.object(3) }},
		{"many keys in arrays", "9b75e3185eb00e3b", generator.widePattern, generator.wideEvent},
		{"case", "c6085a9fb8bd622d", generator.casePattern, func(g generator) string { return `{"a":[` + g.list(3, g.caseText) + `]}` }},
		{"lists", "43bed812631a7fa3", generator.listPattern, func(g generator) string { return `{"a":"` + g.word(6) + `"}` }},
		{"long wildcards", "1c0024717cf56cf8", generator.longWildcard, func(g generator) string { return `{"a":"` + g.periodic(30) + `"}` }},
		{"numbers", "883ea2e33d57172d", generator.numberPattern, func(g generator) string { return `{"a":` + g.anyNumber() + `}` }},
	} {
		digest, matched, total := sha256.New(), 0, 0
		for seed := range uint64(60) {
			g := generator{rand.New(rand.NewPCG(seed, 8)), seed%2 == 1}
			var bodies []string
			var payloads []*sns.Payload
			for range 20 {
				body := tt.body(g)
				bodies, payloads = append(bodies, body), append(payloads, sns.NewPayload(g.attributes(), body))
			}
			for range 20 {
				matched += describeMatches(digest, tt.pattern(g), bodies, payloads)
				total += len(bodies)
			}
		}
		if got := fmt.Sprintf("%.8x", digest.Sum(nil)); got != tt.digest || matched < total/50 || matched > total*49/50 {
			t.Errorf("%s: got digest %s, want %s; %d of %d matched", tt.name, got, tt.digest, matched, total)
		}
	}
}

// describeMatches parses text as an event pattern, a mapping filter and a filter policy of each scope, and writes the
// results of matching to w.
func describeMatches(w io.Writer, text string, bodies []string, payloads []*sns.Payload) (matches int) {
	for _, scope := range []sns.FilterScope{sns.MessageAttributesScope, sns.MessageBodyScope} {
		if policy, err := sns.ParseFilterPolicy(text, scope); err == nil {
			for _, m := range payloads {
				fmt.Fprintln(w, policy.Evaluate(m), m.Work())
			}
		}
	}
	pattern, err := sns.ParseEventPattern(text)
	if err != nil {
		return 0
	}
	for _, m := range payloads {
		matched, decided := pattern.Match(m)
		if fmt.Fprintln(w, matched, decided, m.Work()); matched {
			matches++
		}
	}
	fmt.Fprintln(w, pattern.Size(), pattern.Explain(text, payloads[0]), sns.MatchRecord([]*sns.EventPattern{pattern}, bodies[0]))
	return matches
}

// caseText returns random text from invalid UTF-8 and characters whose case forms overlap or differ in length.
func (g generator) caseText() string {
	groups := [][]string{
		{"k", "K", "\u212a"},
		{"s", "S", "ſ", "ß", "ẞ", "SS", "ss"},
		{"i", "I", "İ", "ı", "i\u0307"},
		{"é", "É", `\u00e9`, "р", "Р"},
		{"ǆ", "ǅ", "Ǆ", "ﬃ", "FFI"},
		{"\ufffd", "\xff", "\xc3", "\xa9", "中", "𐐀", "𐐨", "@", "`"},
	}
	text := ""
	for range g.IntN(3) + g.IntN(2) {
		text += g.pick(groups[g.IntN(len(groups))]...)
	}
	return `"` + text + `"`
}

func (g generator) casePattern() string {
	ignoring := `{"equals-ignore-case":` + g.caseText() + `}`
	list := `{"anything-but":{"equals-ignore-case":[` + g.list(20, g.caseText) + `]}}`
	return `{"a":[` + g.pick(ignoring, `{"prefix":`+ignoring+`}`, `{"suffix":`+ignoring+`}`, list) + `]}`
}

func (g generator) word(letters int) string {
	return strings.ReplaceAll(g.list(letters, func() string { return g.pick("x", "y", "z") }), ",", "")
}

func (g generator) listPattern() string {
	list := "[" + g.list(30, func() string { return `"` + g.word(3) + g.word(2) + `"` }) + "]"
	return `{"a":` + g.pick(list, `[{"anything-but":`+g.pick(list, `{"prefix":`+list+`}`, `{"suffix":`+list+`}`)+`}]`) + `}`
}

func (g generator) periodic(runs int) string {
	run := func() string { return strings.Repeat(g.pick("x", "xy", "xxy"), 20*(1+g.IntN(3))+g.IntN(2)) }
	return strings.ReplaceAll(g.list(runs, run), ",", "")
}

func (g generator) longWildcard() string {
	return `{"a":[{"wildcard":"*` + g.periodic(3) + g.pick("*", "*"+g.periodic(2)+"*") + `"}]}`
}

func (g generator) anyNumber() string {
	return g.pick("", "-") + g.pick("0", "1", "7", "10", "17", "100", "1700") + g.pick("", "", ".0", ".7", ".017") + g.pick("", "", "e1", "E-2", "e+300")
}

func (g generator) numberPattern() string {
	list := "[" + g.list(30, g.anyNumber) + "]"
	return `{"a":` + g.pick(list, `[{"anything-but":`+list+`}]`, `[{"numeric":["`+g.pick("<", "<=", "=", ">")+`",`+g.anyNumber()+`]}]`) + `}`
}
