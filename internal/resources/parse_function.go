package resources

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaapi"
	"holdfast.internal/sqs"
)

var functionKeys = []string{"role", "deadLetter", "onFailure", "permissions", "tags"}

// longForms maps the keys that refer to a declared resource to the members that take an ARN instead.
var longForms = map[string]string{"role": "Role", "deadLetter": "DeadLetterConfig", "onFailure": "DestinationConfig"}

func (p *parser) parseFunction(declaration entry) {
	if p.isUnderIndented(declaration, "function", slices.Concat(functionKeys, memberNames[functionSettings]())) {
		return
	}
	f := &function{name: declaration.key, resource: newResource("function "+declaration.key, declaration)}
	before := len(p.problems)
	if other := p.functions[strings.ToLower(f.name)]; other != nil {
		p.failf(f.line, "%s: %s is already declared; the names of functions must differ by more than case", f.label, other.label)
	}
	p.file.functions, p.functions[strings.ToLower(f.name)] = append(p.file.functions, f), f
	members := slices.DeleteFunc(slices.Clone(p.entries(declaration.value, f.label, "{Timeout: 60}")), func(e entry) bool { return p.isHosting(e, f) })
	own := p.decodeMembers(members, f.label, &f.settings, functionKeys...)
	for _, e := range members {
		if slices.ContainsFunc(members, func(other entry) bool { return other.key == longForms[e.key] && other.key != "" }) {
			p.failf(e.line, "%s: %s and %s set the same member; remove one of them", f.label, e.key, longForms[e.key])
		}
	}
	f.tags = p.parseRequestTags(own, f.label, lambda.MaxTags)
	f.deadLetter, f.onFailure = p.parseFailureDestination(own["deadLetter"], f.label), p.parseFailureDestination(own["onFailure"], f.label)
	if e, ok := own["permissions"]; ok {
		p.parsePermissions(e, f)
	}
	if e, ok := own["role"]; ok {
		f.role = p.declaredRole(e, f.label, longForms[e.key])
	} else if f.settings.Role == "" && len(p.problems) == before {
		f.role = p.addOwnRole(f)
	}
	if len(p.problems) == before {
		p.checkFunction(f, members)
	}
}

// isHosting reports whether a key is about where the code is, and records a problem if so.
func (p *parser) isHosting(e entry, f *function) bool {
	switch strings.ToLower(e.key) {
	case "url":
		p.failf(e.line, "%s: %s cannot be declared, because Holdfast runs no code and only an operator chooses URLs; run holdfast function bind %s URL",
			f.label, e.key, f.name)
	case "code", "runtime", "handler":
		p.failf(e.line, "%s: %s cannot be declared, because Holdfast runs no code; remove it", f.label, e.key)
	default:
		return false
	}
	return true
}

// addOwnRole declares the role of a function that names none, unless the file has done so.
func (p *parser) addOwnRole(f *function) *role {
	r := ownRole(f)
	if declared := p.roles[strings.ToLower(r.name)]; declared != nil {
		return declared
	}
	p.file.roles = append(p.file.roles, r)
	return r
}

func (p *parser) checkFunction(f *function, members []entry) {
	request := struct {
		functionSettings
		FunctionName string
		Tags         map[string]string
	}{f.resolve(anyScope, anyAccount), f.name, f.tags}
	if reserved := request.ReservedConcurrentExecutions; reserved != nil && *reserved == noReservation {
		request.ReservedConcurrentExecutions = nil
	}
	p.checkRequest(&f.resource, members, request, lambdaapi.CheckFunction)
}

// parseFailureDestination reads a function's deadLetter or onFailure key. e is zero if the key is absent.
func (p *parser) parseFailureDestination(e entry, what string) (d destination) {
	if e.value == nil {
		return d
	}
	what += ": " + e.key
	before := len(p.problems)
	members := p.entries(e.value, what, "{queue: failed}")
	switch {
	case len(p.problems) > before:
	case len(members) != 1 || members[0].key != "queue" && members[0].key != "topic":
		p.failf(e.line, "%s: set exactly one of queue and topic, as in {queue: failed}", what)
	default:
		name, ok := p.text(members[0], what)
		if !ok {
			return d
		}
		d.kind, d.name = members[0].key, name
		if p.requireDeclared(d.kind, name, e.line, what); sqs.IsFIFO(name) {
			p.failf(e.line, "%s: failed events cannot go to a FIFO %s; use a standard one", what, d.kind)
		}
	}
	return d
}

func (p *parser) parsePermissions(e entry, f *function) {
	before := len(p.problems)
	if p.decode(e, f.label, reflect.ValueOf(&f.permissions).Elem()); len(p.problems) > before {
		return
	}
	for i, item := range e.value.Content {
		f.permissions[i].Action = cmp.Or(f.permissions[i].Action, invokeAction)
		place := resource{label: f.label + ": permissions", line: item.Line}
		p.checkRequest(&place, nil, f.permissions[i].request(), lambdaapi.CheckPermission)
	}
}

// declaredFunction returns the declared function that a name refers to, or nil. The name may have a qualifier.
func (p *parser) declaredFunction(name string) *function {
	name, _, _ = strings.Cut(name, ":")
	if f := p.functions[strings.ToLower(name)]; f != nil && f.name == name {
		return f
	}
	return nil
}

// linkFunctions tells the functions about their topics, and their roles about what they must allow.
func (p *parser) linkFunctions() {
	for _, f := range p.file.functions {
		f.grant(grant{on: f.deadLetter})
		f.grant(grant{on: f.onFailure})
	}
	for _, m := range p.file.mappings {
		if f := p.declaredFunction(m.function); f != nil {
			f.grant(grant{on: destination{kind: "queue", name: m.queue}, consumes: true})
		}
	}
	for _, s := range p.file.subscriptions {
		name := s.function
		if to := target.ParseDestination(s.endpoint); to.Kind == target.Function {
			name = to.Name
		}
		if f := p.declaredFunction(name); f != nil {
			f.senders = append(f.senders, sender{s.topic, s.endpoint})
		}
	}
}
