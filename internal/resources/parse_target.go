package resources

import (
	"slices"
	"strings"

	"holdfast.internal/internal/services/eventbridge/events"
)

var destinationKeys = []string{"queue", "topic", "function", "bus", "deadLetter", "role"}

// parseTargetMembers reads the target of a rule or a schedule into settings, and returns its destination and all its members.
func (p *parser) parseTargetMembers(target entry, what string, settings any) (d destination, members []entry) {
	before, given := len(p.problems), 0
	members = p.entries(target.value, what, "{queue: orders}")
	p.decodeMembers(members, what, settings, destinationKeys...)
	for _, e := range members {
		switch {
		case e.key == "Arn":
			given++
		case arnOf[e.key] != nil:
			given++
			if name, ok := p.text(e, what); ok {
				d.kind, d.name = e.key, name
				p.requireDeclared(d.kind, d.name, e.line, what)
			}
		case e.key == "role":
			d.role = p.declaredRole(e, what, "RoleArn")
			if slices.ContainsFunc(members, func(e entry) bool { return e.key == "RoleArn" }) {
				p.failf(e.line, "%s: role and RoleArn set the same member; remove one of them", what)
			}
		case e.key == "deadLetter":
			if letters := p.parseDeadLetter(e, what, "{queue: events-dlq}", "queue"); letters != nil {
				d.deadLetter = letters.queue
				p.requireDeclared("queue", d.deadLetter, e.line, what)
			}
			if slices.ContainsFunc(members, func(e entry) bool { return e.key == "DeadLetterConfig" }) {
				p.failf(e.line, "%s: deadLetter and DeadLetterConfig set the same member; remove one of them", what)
			}
		}
	}
	if given != 1 && len(p.problems) == before {
		p.failf(target.line, "%s: set exactly one of queue, topic, function, bus and Arn", what)
	}
	return d, members
}

// requireDeclared checks that a referenced queue, topic or bus is declared. A function may be only an entry of the lambda setting.
func (p *parser) requireDeclared(kind, name string, line int, what string) {
	switch {
	case kind == "queue":
		p.declared(name, line, what)
	case kind == "function" && strings.HasPrefix(name, "arn:") && strings.Contains(name, ":function:"):
		p.failf(line, "%s: function takes a name; remove the ARN's part up to function:", what)
	case kind == "topic" && !p.topics[name]:
		p.failf(line, "%s: topic %s is not declared; check the name, or add it under topics", what, quote(name))
	case kind == "bus" && !p.buses[name] && name != events.DefaultBus:
		p.failf(line, "%s: bus %s is not declared; check the name, or add it under buses", what, quote(name))
	}
}
