package sns

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/jsonscan"
)

// FilterLine is a line of a filter policy that is laid out with one key on each. The
// texts of all lines together are the policy.
type FilterLine struct {
	Text      string
	Objection Objection // zero: the line is not why a message is kept back
	Found     string    // with an Objection, the first values that the message has for the key
}

// Objection is why a line of a filter policy keeps a message back.
type Objection uint8

// The objections.
const (
	KeyMissing   Objection = iota + 1 // the message has no value for the key
	ValueDiffers                      // none of its values is wanted
	ValuesApart                       // one is, but not in the element of an array that other keys match in
	NotANumber                        // only numbers are wanted, and its one value is a string
)

// Bounds of what a FilterLine shows.
const (
	maxIndent      = 16
	maxFoundValues = 3
	maxFoundLength = 60 // characters
)

// FilterLines lays a filter policy out; nil if the text is none.
func FilterLines(text string) []FilterLine { return layOutFilter(text).lines }

// filterLayout is a policy with the place of each key.
type filterLayout struct {
	root   *filterObject
	lines  []FilterLine
	lineOf map[*conditions]int

	matched map[*conditions]bool // results so far: many ways share their conditions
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

// objecting is a line that one way through a policy fails at.
type objecting struct {
	line   int
	why    Objection
	values span
}

// explain lays out the text that p was made of, and marks the lines for which it does not
// match a document. It decides nothing: that is for Evaluate.
func (p *FilterPolicy) explain(text string, d *document) []FilterLine {
	l := layOutFilter(text)
	return l.explain(p.keys, d, maxExamined)
}

// Explain lays out the text that the pattern was compiled from, and marks the lines that keep an event
// from matching. It marks none if the event matches, or if finding them would take too many steps.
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

// stepsOfAllConditions is the cost of trying each list of conditions once. A match may stop earlier.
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

// explain marks no line if that would examine more bytes than a limit.
func (l *filterLayout) explain(keys [][]string, d *document, limit int) []FilterLine {
	d.begin(0, limit)
	l.matched = map[*conditions]bool{}
	ways := newExpander(l.root, len(keys)).expand() // it was within the limits before
	failures := make([][]objecting, len(ways))
	for i := range ways {
		failures[i] = l.objections(ways[i], keys, d)
	}
	if d.overLimit() {
		return l.lines
	}
	for _, failure := range failures {
		// An alternative of $or is not to blame while another of them matches.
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

// objections finds the keys that fail by themselves. If there are none, the way fails for
// how values are spread over arrays.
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
		case c.absent && values.nested: // it may be missing from the element that counts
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

// excerpt shows values so that a string is told from a number.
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
