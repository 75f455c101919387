package console

import (
	"net/http"

	"holdfast.internal/httpapi/admin"
)

// messageView is the dot of message.html.
type messageView struct {
	Ref      queueRef
	Queue    admin.QueueDetails
	Message  admin.Message
	Body     bodyView
	Withheld error // why there is no content
	Denied   denials
	nowMS    int64
}

// AgeOf is the time since a moment, by the clock of the cluster.
func (m *messageView) AgeOf(ms int64) string { return age(m.nowMS - ms) }

// goneMessage is the dot of message_gone.html.
type goneMessage struct {
	Ref    queueRef
	ID     string
	Reason error
	Now    *admin.Message // in the dead-letter queue
}

func messagePage(v *request) error {
	q := v.queueRef()
	route, withheld := v.messageRoute(q)
	data := &messageView{Ref: q, Withheld: withheld, Denied: v.denials(q), nowMS: v.session.NowMS}
	if err := v.get(q.Path(), &data.Queue); err != nil {
		return v.explainAbsence(err, "")
	}
	if err := v.get(q.Path(route, v.request.PathValue("id"))+v.sequenceHint(), &data.Message); err != nil {
		return v.explainAbsence(err, data.Queue.DeadLetterQueue)
	}
	if withheld == nil {
		data.Body = v.body(data.Message)
	}
	return v.render(q.subview("message.html", "Message", data))
}

func (v *request) sequenceHint() string { return v.viewQuery("sequence").With() }

// explainAbsence turns a 404 into a page that leads on. A dead letter keeps its id, so it is
// found without a trace.
func (v *request) explainAbsence(err error, deadLetterQueue string) error {
	if statusOf(err) != http.StatusNotFound {
		return err
	}
	gone := goneMessage{Ref: v.queueRef(), ID: v.request.PathValue("id"), Reason: err}
	var moved admin.Message
	if deadLetterQueue != "" && v.get(parseQueueRef(deadLetterQueue).Path("metadata", gone.ID), &moved) == nil {
		gone.Now = &moved
	}
	page := gone.Ref.subview("message_gone.html", "Message not found", gone)
	page.Status = http.StatusNotFound
	return v.render(page)
}

func messageDownload(v *request) error {
	return v.pass(v.queueRef().Path("messages", v.request.PathValue("id"), "body") + v.sequenceHint())
}
