package console

import (
	"cmp"

	"holdfast.internal/httpapi/admin"
)

// timeline is the template data for timeline.html.
type timeline struct {
	admin.Trace
	Partial bool // the trace omits the resources that the user may not list
}

// timelinePage shows a message's trace. Tracing reads the whole log, so this page is never polled or redirected to.
func timelinePage(v *request) error {
	data := timeline{Partial: !v.seesCluster()}
	if err := v.get(pathOf("messages", v.httpRequest.PathValue("id"), "trace"), &data.Trace); err != nil {
		return err
	}
	return v.render(view{Template: "timeline.html", Title: "Timeline", Section: "queues", Crumbs: []crumb{{"Queues", "/queues"}}, Data: &data})
}

// Places returns the current locations of the message or its copies, with their current IDs (a redrive assigns a new
// ID).
func (t *timeline) Places() []admin.Message {
	if t.Now == nil {
		return t.Copies
	}
	now := *t.Now
	for _, step := range t.Steps {
		now.MessageID = cmp.Or(step.ToMessageID, now.MessageID)
	}
	return []admin.Message{now}
}

// Gap formats the time between step i and the previous step.
func (t *timeline) Gap(i int) string {
	if i == 0 {
		return ""
	}
	return "+" + shortSpan(t.Steps[i].TimeMS-t.Steps[i-1].TimeMS)
}
