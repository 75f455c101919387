package sns

import (
	"iter"

	"holdfast.internal/internal/pure/target"
)

// Alternatives yields the ways in which an event can match the pattern. The event must meet all conditions of one of
// them. The conditions share memory with the pattern, and must not be changed.
func (p *EventPattern) Alternatives() iter.Seq[[]target.Condition] {
	return func(yield func([]target.Condition) bool) {
		for _, b := range p.branches {
			all := make([]target.Condition, 0, len(b.terms))
			for _, t := range b.terms {
				all = append(all, t.conditions.describe(p.keys[t.key]))
			}
			for key := range b.absent.all() {
				all = append(all, target.Condition{Key: p.keys[key], Absent: true})
			}
			if !yield(all) {
				return
			}
		}
	}
}

func (c *conditions) describe(key []string) target.Condition {
	d := target.Condition{Key: key, Exact: c.texts, Matches: func(value string) bool {
		return c.exists || c.matchString(&evaluation{limit: unlimited}, value, "", nil)
	}}
	if c.exists || c.negates || len(c.addresses) > 0 {
		d.Prefixes = []string{""}
		return d
	}
	for i := range c.matchers {
		switch m := &c.matchers[i]; m.kind {
		case equalsNumber, between:
		case hasPrefix:
			d.Prefixes = append(d.Prefixes, m.texts...)
		case likeWildcard:
			for _, w := range m.wildcards {
				d.Prefixes = append(d.Prefixes, w.parts[0])
			}
		default:
			d.Prefixes = append(d.Prefixes, "")
		}
	}
	return d
}
