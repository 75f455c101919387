package sns

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// FilterLine is one line of a filter policy formatted with one key per line. Together, the lines form the policy.
type FilterLine struct {
	Text      string
	Objection Objection // zero if this line is not a reason for the mismatch
	Found     string    // the message's first values for the key; set with Objection
}

// Objection is the reason why a line of a filter policy does not match a message.
type Objection uint8

// The reasons for a mismatch.
const (
	KeyMissing   Objection = iota + 1 // the message has no value for the key
	ValueDiffers                      // none of the key's values matches
	ValuesApart                       // a value matches, but not in the array element where the other keys match
	NotANumber                        // only numbers can match, but the key's single value is a string
)

// Limits on what a FilterLine shows.
const (
	maxIndent      = 16
	maxFoundValues = 3
	maxFoundLength = 60 // in characters
)

// FilterLines formats a filter policy as lines. It returns nil if text is not a valid policy.
func FilterLines(text string) []FilterLine { return layOutFilter(text).lines }

// filterLayout is a policy formatted as lines, with the line number of each key's conditions.
type filterLayout struct {
	root   *filterObject
	lines  []FilterLine
	lineOf map[*conditions]int

	matched map[*conditions]bool // cached results, because many branches share their conditions
}

func layOutFilter(text string) (l filterLayout) {
	if root, err := parseFilter(text, false); err == nil {
		l.root, l.lineOf = root, map[*conditions]int{}
		l.object(root, 0, "", "")
	}
	return l
}

func (l *filterLayout) object(o *filterObject, depth int, before, after string) {
	l.add(depth, before+"{")
	for i, m := range o.members {
		name, comma := `"`+m.rawName+`": `, commaAfter(i, len(o.members))
		switch {
		case m.conditions != nil:
			l.lineOf[m.conditions] = len(l.lines)
			l.add(depth+1, name+compacted(m.rawValue)+comma)
		case m.object != nil:
			l.object(m.object, depth+1, name, comma)
		default:
			l.add(depth+1, name+"[")
			for j, alternative := range m.alternatives {
				l.object(alternative, depth+2, "", commaAfter(j, len(m.alternatives)))
			}
			l.add(depth+1, "]"+comma)
		}
	}
	l.add(depth, "}"+after)
}

func (l *filterLayout) add(depth int, text string) {
	l.lines = append(l.lines, FilterLine{Text: strings.Repeat("  ", min(depth, maxIndent)) + text})
}

func commaAfter(i, count int) string {
	if i == count-1 {
		return ""
	}
	return ","
}

// objecting is a line at which one branch of a policy fails to match.
type objecting struct {
	line   int
	why    Objection
	values span
}

// explain formats text, the source of p, and marks the lines that do not match d. The result is only for display;
// Evaluate decides whether a message matches.
func (p *FilterPolicy) explain(text string, d *document) []FilterLine {
	l := layOutFilter(text)
	return l.explain(p.keys, d, maxExamined)
}

// Explain formats text, the source of the pattern, and marks the lines that keep an event from matching. It marks no
// lines if the event matches, or if finding them would take too many steps.
func (p *EventPattern) Explain(text string, event *Payload) []FilterLine {
	l := layOutFilter(text)
	if matched, decided := p.Match(event); matched || !decided {
		return l.lines
	}
	d, _ := event.document(MessageBodyScope)
	if p.stepsOfAllConditions(d) > maxPatternSteps {
		return l.lines
	}
	return l.explain(p.keys, d, unlimited)
}

// stepsOfAllConditions returns the cost of trying each list of conditions once. An actual match may stop earlier.
func (p *EventPattern) stepsOfAllConditions(d *document) (steps int) {
	seen := map[*conditions]bool{}
	for _, b := range p.branches {
		for _, t := range b.terms {
			if !seen[t.conditions] {
				seen[t.conditions] = true
				steps += t.conditions.steps(d.find(p.keys[t.key]))
			}
		}
	}
	return steps
}

// explain marks the lines that do not match d. It marks none if that would examine more than limit bytes.
func (l *filterLayout) explain(keys [][]string, d *document, limit int) []FilterLine {
	d.begin(0, limit)
	l.matched = map[*conditions]bool{}
	ways := newExpander(l.root, len(keys)).expand() // the policy passed the limits when it was compiled
	failures := make([][]objecting, len(ways))
	for i := range ways {
		failures[i] = l.objections(ways[i], keys, d)
	}
	if d.overLimit() {
		return l.lines
	}
	for _, failure := range failures {
		// Do not blame an alternative of $or if another alternative matches.
		if slices.ContainsFunc(failures, func(other []objecting) bool { return isProperSubset(other, failure) }) {
			continue
		}
		for _, o := range failure {
			if line := &l.lines[o.line]; line.Objection != o.why {
				line.Objection, line.Found = o.why, d.excerpt(o.values)
			}
		}
	}
	return l.lines
}

// objections returns the lines at which one branch fails. It prefers keys that fail on their own. If there are none,
// the branch fails because its values are in different array elements.
func (l *filterLayout) objections(way slots, keys [][]string, d *document) []objecting {
	var alone, unwanted, apart []objecting
	for key, slot := range way {
		c := slot.conditions
		if c == nil {
			continue
		}
		line, values := l.lineOf[c], d.find(keys[key])
		switch {
		case values.empty() && c.absent:
		case values.empty():
			alone = append(alone, objecting{line, KeyMissing, values})
		case l.matchesAny(c, d, values):
			if values.nested {
				apart = append(apart, objecting{line, ValuesApart, values})
			}
		case c.absent && values.nested: // the key may still be absent from the element where the other keys match
			unwanted = append(unwanted, objecting{line, ValueDiffers, values})
		case values.to-values.from == 1 && d.values[values.from].kind() == jsonscan.String && c.onlyNumbers():
			alone = append(alone, objecting{line, NotANumber, values})
		default:
			alone = append(alone, objecting{line, ValueDiffers, values})
		}
	}
	switch {
	case alone != nil:
		return alone
	case unwanted != nil:
		return unwanted
	}
	return apart
}

func (l *filterLayout) matchesAny(c *conditions, d *document, values span) bool {
	matched, known := l.matched[c]
	if !known {
		matched = d.nextMatch(c, values.from, values.to) < values.to
		l.matched[c] = matched
	}
	return matched
}

func isProperSubset(part, whole []objecting) bool {
	return len(part) < len(whole) && !slices.ContainsFunc(part, func(o objecting) bool { return !slices.Contains(whole, o) })
}

// excerpt formats the first few values for display. Strings are quoted, to distinguish them from numbers.
func (d *document) excerpt(values span) string {
	var shown []string
	for i := values.from; i < values.to; i++ {
		if len(shown) == maxFoundValues {
			shown = append(shown, "…")
			break
		}
		whole := d.textOf(&d.values[i])
		text := fmt.Sprintf("%.*s", maxFoundLength, whole)
		if text != whole {
			text += "…"
		}
		if d.values[i].kind() == jsonscan.String {
			text = strconv.Quote(text)
		}
		shown = append(shown, text)
	}
	return strings.Join(shown, ", ")
}
