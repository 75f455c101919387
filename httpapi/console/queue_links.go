package console

import (
	"net/http"
	"strings"
)

// queueRef names a queue, which need not exist.
type queueRef struct{ Account, Name string }

// parseQueueRef reads ACCOUNT/NAME, as routes name one queue in the answer on another.
func parseQueueRef(text string) queueRef {
	account, name, _ := strings.Cut(text, "/")
	return queueRef{account, name}
}

func (v *request) queueRef() queueRef {
	return queueRef{v.request.PathValue("account"), v.request.PathValue("name")}
}

func (q queueRef) String() string { return q.Account + "/" + q.Name }

// Path is that of the queue's page and route, or of something below them.
func (q queueRef) Path(below ...string) string {
	return pathOf(append([]string{"queues", q.Account, q.Name}, below...)...)
}

func (v *request) queueURL(q queueRef) string { return v.session.APIURL + pathOf(q.Account, q.Name) }

// subview is a page below that of the queue.
func (q queueRef) subview(template, title string, data any) view {
	return view{
		Template: template, Title: title + " · " + q.Name, Data: data, Section: "queues", SearchIn: q.String(),
		Crumbs: []crumb{{"Queues", "/queues"}, {q.Name, q.Path()}},
	}
}

// denials say why the visitor may not do something to a queue; nil where it may.
type denials struct{ Send, Move, Discard, Purge, Delete error }

func (v *request) denials(q queueRef) denials {
	return denials{
		Send:    v.may(http.MethodPost, q.Path("messages")),
		Move:    v.may(http.MethodPost, q.Path("redrive")),
		Discard: v.may(http.MethodDelete, q.Path("messages", "any")),
		Purge:   v.may(http.MethodDelete, q.Path("messages")),
		Delete:  v.may(http.MethodDelete, q.Path()),
	}
}

// messageRoute is where the visitor can read the messages of a queue, and why without contents, if so.
func (v *request) messageRoute(q queueRef) (route string, withheld error) {
	if err := v.may(http.MethodGet, q.Path("messages")); err != nil {
		return "metadata", err
	}
	return "messages", nil
}
