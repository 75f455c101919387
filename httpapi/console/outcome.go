package console

import (
	"net/url"
	"strconv"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// outcomeTitles maps each kind of outcome to its page title.
var outcomeTitles = map[string]string{
	"sent": "Message sent", "duplicate": "Duplicate message", "moved": "Messages redriven", "discarded": "Messages deleted",
	"started": "Redrive started", "purged": "Queue purged", "deleted": "Queue deleted",
	"paused": "Queue paused", "resumed": "Queue resumed", "parked": "Group parked", "unparked": "Groups unparked",
}

// outcome is the result of a change. It is encoded entirely in the URL, so any node can show it.
type outcome struct {
	Kind, Index string
	Count       int
	MessageID   string
}

func (v *request) redirectToOutcome(o outcome) error {
	query := url.Values{"what": {o.Kind}, "index": {o.Index}}
	if o.Count > 0 {
		query.Set("count", strconv.Itoa(o.Count))
	}
	if o.MessageID != "" {
		query.Set("id", o.MessageID)
	}
	return v.redirect(withParameter(v.queueRef().Path("done"), query.Encode()))
}

// outcomePage shows the result of a change. It displays no free text from its URL, which anyone can craft.
func outcomePage(v *request) error {
	r := v.httpRequest
	o := outcome{Kind: r.FormValue("what"), Index: r.FormValue("index"), MessageID: r.FormValue("id")}
	o.Count, _ = strconv.Atoi(r.FormValue("count")) // some kinds of outcome have no count
	q, title := v.queueRef(), outcomeTitles[o.Kind]
	_, isID := admin.ParseMessageID(o.MessageID)
	if title == "" || !isDigits(o.Index) || !isDigits(q.Account) || !sqs.ValidQueueName(q.Name) || o.MessageID != "" && !isID {
		return errNoPage
	}
	page := q.subview("outcome.html", title, struct {
		outcome
		queueRef
		Title, Cancel string
	}{o, q, title, v.redriveCommand("--cancel")})
	if o.Kind == "deleted" {
		page.Crumbs = page.Crumbs[:1]
	}
	return v.render(page)
}

func isDigits(text string) bool {
	_, err := strconv.ParseUint(text, 10, 64)
	return err == nil
}

func (v *request) redriveCommand(flags string) string {
	q := v.queueRef()
	command := trouble.CommandLine("holdfast", "queue", "redrive", "--account", q.Account) + " --admin " + v.adminArgument() + " " + flags
	return command + " " + trouble.Operand(q.Name)
}
