package resources

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/eventsapi"
)

func (p *parser) parseBuses(declarations []entry) {
	for _, e := range declarations {
		p.buses[e.key] = true // a target may refer to a later bus
	}
	for _, e := range declarations {
		p.parseBus(e)
	}
}

func (p *parser) parseBus(declaration entry) {
	if p.isUnderIndented(declaration, "bus", []string{"Description"}) {
		return
	}
	b := &bus{name: declaration.key, resource: newResource("bus "+declaration.key, declaration)}
	p.file.buses = append(p.file.buses, b)
	before := len(p.problems)
	members := p.entries(declaration.value, b.label, "{rules: {orders: {EventPattern: {source: [shop]}}}}")
	own := p.decodeMembers(members, b.label, &b.settings, "rules", "tags")
	b.tags = p.parseRequestTags(own, b.label, events.MaxTags)
	if len(p.problems) == before {
		request := b.request()
		if b.name == events.DefaultBus { // the default bus cannot be created, so validate its members under another name
			request.Name = "any"
		}
		p.checkRequest(&b.resource, members, request, eventsapi.CheckBus)
	}
	if rules, ok := own["rules"]; ok && len(p.problems) == before {
		for _, e := range p.entries(rules.value, b.label+": rules", "orders: {EventPattern: {source: [shop]}}") {
			p.parseRule(e, b.name)
		}
	}
}

func (p *parser) parseRule(declaration entry, bus string) {
	if p.isUnderIndented(declaration, "rule", memberNames[ruleSettings]()) {
		return
	}
	r := &rule{bus: bus, name: declaration.key, resource: newResource("rule "+bus+"/"+declaration.key, declaration)}
	p.file.rules = append(p.file.rules, r)
	before := len(p.problems)
	members := p.entries(declaration.value, r.label, "{EventPattern: {source: [shop]}}")
	own := p.decodeMembers(members, r.label, &r.settings, "targets", "tags")
	r.tags = p.parseRequestTags(own, r.label, events.MaxTags)
	if len(p.problems) == before {
		p.checkRequest(&r.resource, members, r.request(), eventsapi.CheckRule)
	}
	targets, ok := own["targets"]
	if !ok || len(p.problems) > before {
		return
	}
	for _, e := range p.entries(targets.value, r.label+": targets", "ID: {queue: orders}") {
		p.parseRuleTarget(e, r)
	}
	if len(r.targets) > events.MaxTargets {
		p.failf(targets.line, "%s has %d targets; at most %d are allowed", r.label, len(r.targets), events.MaxTargets)
	}
}

func (p *parser) parseRuleTarget(declaration entry, r *rule) {
	if p.isUnderIndented(declaration, "target", append(memberNames[ruleTargetSettings](), destinationKeys...)) {
		return
	}
	t, place := ruleTarget{id: declaration.key}, newResource(r.label+": target "+declaration.key, declaration)
	before := len(p.problems)
	var members []entry
	t.destination, members = p.parseTargetMembers(declaration, place.label, &t.settings)
	if q := p.queues[t.destination.name]; q != nil && t.destination.kind == "queue" {
		_, hasPolicy := q.attributes[policyAttribute]
		t.destination.needsRole = !hasPolicy // as with subscriptions, access is granted automatically only if the queue declares no Policy
	}
	if t.destination.kind == "function" {
		t.destination.needsRole = p.declaredFunction(t.destination.name) != nil
	}
	request := func() targetsRequest {
		e := t.entry(anyScope, anyAccount)
		e.relocate()
		return targetsRequest{r.bus, r.name, []targetEntry{e}}
	}
	isRejected := func() bool { // some text is valid as it is, such as a lone <name> or a sequence of numbers
		encoded, _ := json.Marshal(request())
		return eventsapi.CheckTargets(encoded) != nil
	}
	if transformer := t.settings.InputTransformer; transformer != nil && isPlainText(transformer.InputTemplate) && isRejected() {
		transformer.InputTemplate = quoteLines(transformer.InputTemplate)
	}
	if input := t.settings.Input; isPlainText(input) && !json.Valid([]byte(input)) && isRejected() {
		i := slices.IndexFunc(members, func(e entry) bool { return e.key == "Input" })
		p.failf(members[i].line, `%s: Input must be JSON; write a mapping, or give a text both kinds of quotes, as in '"text"'`, place.label)
	}
	r.targets = append(r.targets, t)
	if len(p.problems) == before {
		p.checkRequest(&place, members, request(), eventsapi.CheckTargets)
	}
}

// textStart matches the start of a document that is not meant as a JSON object, array or string. [ALERT] starts a text.
var textStart = regexp.MustCompile(`^\s*([^\s{\["]|\[[\pL ]+\] *\S)`)

func isPlainText(d document) bool { return textStart.MatchString(string(d)) }

// quoteLines puts each line of a text in the double quotes that EventBridge requires, and that YAML removes.
func quoteLines(text document) document {
	var w jsonWriter
	for i, line := range strings.Split(strings.TrimRight(string(text), "\n"), "\n") {
		if i > 0 {
			w.out.WriteByte('\n')
		}
		w.writeString(line)
	}
	return document(w.out.String())
}
