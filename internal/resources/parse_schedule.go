package resources

import (
	"slices"

	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/schedulerapi"
)

func (p *parser) parseGroup(declaration entry) {
	const example = "report: {ScheduleExpression: rate(1 hour), target: {queue: reports}}"
	g := &scheduleGroup{name: declaration.key, resource: newResource("schedule group "+declaration.key, declaration)}
	p.file.groups = append(p.file.groups, g)
	before := len(p.problems)
	members := p.entries(declaration.value, g.label, "{schedules: {"+example+"}}")
	own := p.decodeMembers(members, g.label, &struct{}{}, "schedules", "tags")
	g.tags = p.parseRequestTags(own, g.label, scheduler.MaxTags)
	if len(p.problems) == before {
		p.checkRequest(&g.resource, members, groupRequest{tagList(g.tags)}, func(body []byte) error { return schedulerapi.CheckGroup(g.name, body) })
	}
	if schedules, ok := own["schedules"]; ok && len(p.problems) == before {
		for _, e := range p.entries(schedules.value, g.label+": schedules", example) {
			p.parseSchedule(e, g.name)
		}
	}
}

func (p *parser) parseSchedule(declaration entry, group string) {
	if p.isUnderIndented(declaration, "schedule", memberNames[scheduleSettings]()) {
		return
	}
	s := &schedule{group: group, name: declaration.key, resource: newResource("schedule "+group+"/"+declaration.key, declaration)}
	p.file.schedules = append(p.file.schedules, s)
	before := len(p.problems)
	members := p.entries(declaration.value, s.label, "{ScheduleExpression: rate(1 hour), target: {queue: reports}}")
	target, ok := p.decodeMembers(members, s.label, &s.settings, "target")["target"]
	if s.settings.ActionAfterCompletion == "DELETE" {
		i := slices.IndexFunc(members, func(e entry) bool { return e.key == "ActionAfterCompletion" })
		p.failf(members[i].line, "%s: ActionAfterCompletion DELETE cannot be declared, "+
			"because applying the file again would recreate the deleted schedule; remove this line", s.label)
	}
	if ok {
		var targetMembers []entry
		s.destination, targetMembers = p.parseTargetMembers(target, s.label+": target", &s.target)
		s.destination.needsRole, members = true, slices.Concat(members, targetMembers)
	} else if len(p.problems) == before {
		p.failf(s.line, "%s needs a target, as in target: {queue: reports}", s.label)
	}
	if len(p.problems) == before {
		members = slices.DeleteFunc(members, func(e entry) bool { return e.key == "target" }) // report errors at the lines of the target's own members
		request := s.request(anyScope, anyAccount)
		request.Target.relocate()
		p.checkRequest(&s.resource, members, request, func(body []byte) error { return schedulerapi.CheckSchedule(s.name, body) })
	}
}
