package console

import (
	"net/http"

	"holdfast.internal/httpapi/admin"
)

// messageView is the template data for message.html.
type messageView struct {
	Ref      queueRef
	Queue    admin.QueueDetails
	Message  admin.Message
	Body     bodyView
	Withheld error // why the user may not see the message's content
	Denied   denials
	nowMS    int64
}

// AgeOf formats the time elapsed since the timestamp ms, in cluster time.
func (m *messageView) AgeOf(ms int64) string { return age(m.nowMS - ms) }

// goneMessage is the template data for message_gone.html.
type goneMessage struct {
	Ref    queueRef
	ID     string
	Reason error
	Now    *admin.Message // the message, if it is now in the dead-letter queue
}

func messagePage(v *request) error {
	q := v.queueRef()
	route, withheld := v.messageRoute(q)
	data := &messageView{Ref: q, Withheld: withheld, Denied: v.denials(q), nowMS: v.session.NowMS}
	if err := v.get(q.Path(), &data.Queue); err != nil {
		return v.explainAbsence(err, "")
	}
	if err := v.get(q.Path(route, v.httpRequest.PathValue("id"))+v.sequenceHint(), &data.Message); err != nil {
		return v.explainAbsence(err, data.Queue.DeadLetterQueue)
	}
	if withheld == nil {
		data.Body = v.body(data.Message)
	}
	return v.render(q.subview("message.html", "Message", data))
}

func (v *request) sequenceHint() string { return v.viewQuery("sequence").With() }

// explainAbsence turns a 404 for a message into a page that helps to find it. A dead letter keeps its message ID, so it
// can be looked up in the dead-letter queue without tracing the log.
func (v *request) explainAbsence(err error, deadLetterQueue string) error {
	if statusOf(err) != http.StatusNotFound {
		return err
	}
	gone := goneMessage{Ref: v.queueRef(), ID: v.httpRequest.PathValue("id"), Reason: err}
	var moved admin.Message
	if deadLetterQueue != "" && v.get(parseQueueRef(deadLetterQueue).Path("metadata", gone.ID), &moved) == nil {
		gone.Now = &moved
	}
	page := gone.Ref.subview("message_gone.html", "Message not found", gone)
	page.Status = http.StatusNotFound
	return v.render(page)
}

func messageDownload(v *request) error {
	return v.pass(v.queueRef().Path("messages", v.httpRequest.PathValue("id"), "body") + v.sequenceHint())
}
