package events_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/services/eventbridge/eventrule"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// In each event only the last value satisfies a rule, and the other values differ only at their end. Every delivery
// therefore proves that the whole event was read, however many steps were charged for it.
func TestBytesThatOneEntryReadsAreBounded(t *testing.T) {
	testenv.RequireAll(t)
	const rules, bound = 150, 16 << 20
	upper, lower, digits := strings.Repeat("É", 3000), strings.Repeat("é", 3000), strings.Repeat("7", 4000)
	quoted := func(text string) string { return `"` + text + `"` }
	ignoringCase := func(text string) string { return `{"equals-ignore-case":"` + text + `"}` }
	constant := eventrule.InputConfig{Kind: eventrule.Constant, Text: "1"}
	for _, tt := range []struct {
		name, condition, others, last string
		input                         eventrule.InputConfig // "#" is replaced by the rule's number
	}{
		{"equals-ignore-case", ignoringCase(upper + "1"), quoted(lower + "0"), quoted(lower + "1"), constant},
		{"prefix ignoring case", `{"prefix":` + ignoringCase(upper+"1") + `}`, quoted(lower + "0"), quoted(lower + "1"), constant},
		{"suffix ignoring case", `{"suffix":` + ignoringCase("1"+upper) + `}`, quoted("0" + lower), quoted("1" + lower), constant},
		{"anything-but", `{"anything-but":` + ignoringCase(upper) + `}`, quoted(lower), `""`, constant},
		{"string", quoted(lower + "1"), quoted(lower + "2"), quoted(lower + "1"), constant},
		{"prefix", `{"prefix":"` + lower + `1"}`, quoted(lower + "2"), quoted(lower + "1"), constant},
		{"number", digits + "1", digits + "2", digits + "1", constant},
		{"InputPath", `{"exists":true}`, quoted(lower), "1", eventrule.InputConfig{Kind: eventrule.Path, Text: "$.k#"}},
		{"template", `{"exists":true}`, quoted(lower), "1", eventrule.InputConfig{Kind: eventrule.Template, Text: "<v>", Paths: []eventrule.NamedPath{{Name: "v", Path: "$.k#"}}}},
	} {
		event := []byte(`{"a":[` + strings.Repeat(tt.others+",", 40) + tt.last + `]}`)
		mostBytes := func(version uint32) (most int) {
			m := newMachine(t)
			if version > 5 {
				m.Must(raftfsm.SetVersion{Version: version})
			}
			for i := range rules {
				rule, targets := patternRule(ruleKey(fmt.Sprint(i))), toQueues(ruleKey(fmt.Sprint(i)), "q")
				rule.Config.Pattern = `{"a":[` + tt.condition + `]}`
				input := eventrule.InputConfig{Kind: tt.input.Kind, Text: strings.ReplaceAll(tt.input.Text, "#", rule.Name)}
				for _, p := range tt.input.Paths {
					input.Paths = append(input.Paths, eventrule.NamedPath{Name: p.Name, Path: strings.ReplaceAll(p.Path, "#", rule.Name)})
				}
				targets.Targets[0].Input = input
				m.Must(rule)
				m.Must(targets)
			}
			m.Must(sns.PublishEvents{Topic: defaultBus.Topic(), Events: make([]sns.EventEntry, 1)}, event)
			for before := 0; before < rules; m.Must(raftfsm.Tick{}) {
				delivered := int(m.stats(defaultBus).Delivered)
				if delivered == before {
					t.Fatalf("%s: an entry delivered nothing after %d of %d", tt.name, before, rules)
				}
				most, before = max(most, (delivered-before)*len(event)), delivered
			}
			return most
		}
		if old, current := mostBytes(5), mostBytes(6); current > bound || old <= bound {
			t.Errorf("%s: one entry read %d bytes, and %d in state version 5; want %d between them", tt.name, current, old, bound)
		}
	}
}

// BenchmarkManyRules applies one event, and the ticks that finish it, on a bus where one of many rules matches.
func BenchmarkManyRules(b *testing.B) {
	event := []byte(`{"source":"shop","detail-type":"order-0","detail":{"tenant":"tenant-0","total":250}}`)
	for _, tt := range []struct{ differing, pattern string }{
		{"type", `{"source":["shop"],"detail-type":["order-#"],"detail":{"tenant":["tenant-0"],"total":[{"numeric":[">",100]}]}}`},
		{"detail", `{"source":["shop"],"detail-type":["order-0"],"detail":{"tenant":["tenant-#"]}}`},
	} {
		for _, rules := range []int{300, events.MaxRules} {
			b.Run(fmt.Sprintf("%s/%d", tt.differing, rules), func(b *testing.B) {
				m := newMachine(b)
				m.Must(raftfsm.SetVersion{Version: raftfsm.StateVersion})
				for i := range rules {
					rule := patternRule(ruleKey(fmt.Sprint(i)))
					rule.Config.Pattern = strings.ReplaceAll(tt.pattern, "#", rule.Name)
					m.Must(rule)
					m.Must(toQueues(rule.RuleKey, "q"))
				}
				for b.Loop() {
					m.Must(sns.PublishEvents{Topic: defaultBus.Topic(), Events: make([]sns.EventEntry, 1)}, event)
					for m.Usage()[usage.Unfinished].Count > 0 {
						m.Must(raftfsm.Tick{})
					}
				}
				m.wantMessages("q", b.N)
			})
		}
	}
}
