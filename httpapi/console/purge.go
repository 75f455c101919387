package console

import (
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/trouble"
)

// wipe is a purge or a queue deletion. Both remove all messages, so the user must type the queue's name to confirm.
type wipe struct {
	title, outcome string
	below          []string // path segments of the admin route, after the queue's path
	TakesQueue     bool
}

var (
	purging       = wipe{title: "Purge", outcome: "purged", below: []string{"messages"}}
	queueDeletion = wipe{title: "Delete", outcome: "deleted", TakesQueue: true}
)

type wipeForm struct {
	confirmation
	wipe
	Messages int
	Topics   admin.QueueTopics
	Usage    *usage
}

func (w wipe) page(v *request) error { return w.show(v, nil) }

func (w wipe) show(v *request, problem error) error {
	c, err := v.prepare(http.MethodDelete, v.queueRef().Path(w.below...))
	if err != nil {
		return err
	}
	c.Problem = problem
	form := wipeForm{confirmation: c, wipe: w, Messages: backlog(&c.Queue.Queue)}
	if err := v.get(v.queueRef().Path("topics"), &form.Topics); err != nil {
		return err
	}
	form.Usage = v.usageOf(queueSubject(c.Queue.Account, c.Queue.Name), trouble.QueueSubject, trouble.TopicSubject)
	return v.renderWrite("purge.html", w.title, form, problem)
}

func (w wipe) submit(v *request) error {
	if strings.TrimSpace(v.httpRequest.PostFormValue("name")) != v.httpRequest.PathValue("name") {
		return w.show(v, refusef(http.StatusBadRequest, "the name you entered does not match the queue name"))
	}
	index, err := v.write(http.MethodDelete, v.queueRef().Path(w.below...), nil, nil)
	if err != nil {
		return err
	}
	return v.redirectToOutcome(outcome{Kind: w.outcome, Index: index})
}
