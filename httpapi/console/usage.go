package console

import (
	"net/http"
	"slices"

	"holdfast.internal/internal/services/cloudwatch/cloudwatchadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

const (
	usageBoxes = 200 // how much of the map is searched for a resource's neighbors
	usageRows  = 20
)

// usage lists what depends on a resource that is about to be deleted. It is the data for the template "usage".
type usage struct {
	Uses       []use
	More       int  // uses that were found but are not listed
	Incomplete bool // some resources could not be checked
}

type use struct {
	trouble.Subject
	How string
}

// usageOf finds what sends to a resource, receives from it or watches it. It omits resources of the types in listed,
// which the page shows itself. A failure to read does not prevent the deletion.
func (v *request) usageOf(s trouble.Subject, listed ...trouble.SubjectType) *usage {
	var m flow.Map
	u := &usage{}
	read := func(route string, out any) {
		u.Incomplete = v.may(http.MethodGet, route) != nil || v.get(route, out) != nil || u.Incomplete
	}
	read("/flow"+subjectQuery(s).With("limit", usageBoxes, "fresh", v.needsFresh()), &m)
	for _, a := range m.Arrows {
		found, ok := useOf(s, a)
		missing := slices.ContainsFunc(m.Boxes, func(b flow.Box) bool { return b.Subject == found.Subject && b.Missing })
		if ok && !missing && sections[found.Type] != "" && !slices.Contains(listed, found.Type) {
			u.Uses = append(u.Uses, found)
		}
	}
	var watchers cloudwatchadmin.AlarmList
	if s.Type == trouble.QueueSubject || s.Type == trouble.TopicSubject {
		read("/alarms"+viewQuery{"account": s.Account, string(s.Type): s.Name}.With(), &watchers)
	}
	for _, a := range watchers.Alarms {
		u.Uses = append(u.Uses, use{alarmSubject(a.Account, a.Name), "watches it"})
	}
	crowded := slices.ContainsFunc(m.Boxes, func(b flow.Box) bool { return b.Subject == s && b.More > 0 })
	u.Incomplete, u.More = u.Incomplete || m.Incomplete || crowded || watchers.Next != "", max(0, len(u.Uses)-usageRows)
	u.Uses = u.Uses[:len(u.Uses)-u.More]
	return u
}

// useOf describes the other end of an arrow, if that depends on s. The dead-letter queues of s do not.
func useOf(s trouble.Subject, a flow.Arrow) (found use, ok bool) {
	switch {
	case a.To == s && a.DeadLetters && a.From.Type == flow.FunctionSubject:
		found = use{a.From, "sends failed events to it"}
	case a.To == s && a.DeadLetters:
		found = use{a.From, "uses it as a dead-letter queue"}
	case a.To == s && a.From.Type == cloudwatchadmin.AlarmSubject:
		found = use{a.From, "notifies it"}
	case a.To == s:
		found = use{a.From, "sends to it"}
	case a.From != s || a.DeadLetters:
		return found, false
	case s.Type == trouble.QueueSubject:
		found = use{a.To, "consumes it through an event source mapping"}
	default:
		found = use{a.To, "receives from it"}
	}
	if a.Off {
		found.How += " (disabled)"
	}
	return found, true
}
