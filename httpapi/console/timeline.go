package console

import (
	"cmp"

	"holdfast.internal/httpapi/admin"
)

// timeline is the dot of timeline.html.
type timeline struct{ admin.Trace }

// timelinePage reads the whole log, so nothing redirects to it and nothing polls it.
func timelinePage(v *request) error {
	var data timeline
	if err := v.get(pathOf("messages", v.request.PathValue("id"), "trace"), &data.Trace); err != nil {
		return err
	}
	return v.render(view{Template: "timeline.html", Title: "Timeline", Section: "queues", Crumbs: []crumb{{"Queues", "/queues"}}, Data: &data})
}

// Places are where the message or its copies are, under the ids that they have there: a redrive gives a new one.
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

// Gap is the time between a step and the one before it.
func (t *timeline) Gap(i int) string {
	if i == 0 {
		return ""
	}
	return "+" + shortSpan(t.Steps[i].TimeMS-t.Steps[i-1].TimeMS)
}
