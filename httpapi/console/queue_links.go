package console

import (
	"net/http"
	"strings"
)

// queueRef names a queue, which need not exist.
type queueRef struct{ Account, Name string }

// parseQueueRef parses ACCOUNT/NAME, the form in which admin responses refer to another queue.
func parseQueueRef(text string) queueRef {
	account, name, _ := strings.Cut(text, "/")
	return queueRef{account, name}
}

func (v *request) queueRef() queueRef {
	return queueRef{v.httpRequest.PathValue("account"), v.httpRequest.PathValue("name")}
}

func (q queueRef) String() string { return q.Account + "/" + q.Name }

// Path returns the path of the queue's page and admin route, with any further segments appended.
func (q queueRef) Path(below ...string) string {
	return pathOf(append([]string{"queues", q.Account, q.Name}, below...)...)
}

func (v *request) queueURL(q queueRef) string { return v.session.APIURL + pathOf(q.Account, q.Name) }

// subview returns the view for a page below the queue's page.
func (q queueRef) subview(template, title string, data any) view {
	return view{
		Template: template, Title: title + " · " + q.Name, Data: data, Section: "queues", SearchIn: q.String(),
		Crumbs: []crumb{{"Queues", "/queues"}, {q.Name, q.Path()}},
	}
}

// denials holds the reason why the user may not perform each operation on a queue, or nil if it is allowed.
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

// messageRoute returns the route through which the user can list a queue's messages. If the user may not read their
// contents, the route is "metadata" and withheld is the reason.
func (v *request) messageRoute(q queueRef) (route string, withheld error) {
	if err := v.may(http.MethodGet, q.Path("messages")); err != nil {
		return "metadata", err
	}
	return "messages", nil
}
