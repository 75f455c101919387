package resources

import (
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
	r.targets = append(r.targets, t)
	if len(p.problems) == before {
		e := t.entry(anyScope, anyAccount)
		e.relocate()
		p.checkRequest(&place, members, targetsRequest{r.bus, r.name, []targetEntry{e}}, eventsapi.CheckTargets)
	}
}
