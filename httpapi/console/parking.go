package console

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
)

const parkedGroupsPerPage = 50

// parkedView is the template data for parked.html, which lists the parked groups and has a form to park a group.
type parkedView struct {
	confirmation
	admin.ParkedPage
	Query viewQuery
}

func parkedPage(v *request) error {
	q := v.queueRef()
	c, err := v.prepare(http.MethodPost, q.Path("park"))
	if err != nil {
		return err
	}
	data := parkedView{confirmation: c, Query: v.viewQuery("after")}
	if err := v.get(q.Path("parked")+data.Query.With("limit", parkedGroupsPerPage), &data.ParkedPage); err != nil {
		return err
	}
	return v.renderWrite("parked.html", "Parked groups", data, nil)
}

func submitPark(v *request) error {
	park := admin.Park{Group: strings.TrimSpace(v.httpRequest.PostFormValue("group"))}
	index, err := v.write(http.MethodPost, v.queueRef().Path("park"), park, nil)
	if err != nil {
		return err
	}
	return v.redirectToOutcome(outcome{Kind: "parked", Index: index})
}

// unparkForm is the template data for unpark.html.
type unparkForm struct {
	confirmation
	Head *admin.Message // the first message of the group; nil for all groups
}

// unparkPage asks for confirmation to unpark the group whose first message has the sequence number ?head=, or all
// groups if that parameter is absent.
func unparkPage(v *request) error {
	c, err := v.prepare(http.MethodPost, v.queueRef().Path("unpark"))
	if err != nil {
		return err
	}
	form := unparkForm{confirmation: c}
	if v.httpRequest.URL.Query().Has("head") {
		if form.Head, err = v.parkedMessage(v.httpRequest.FormValue("head")); err != nil {
			return err
		}
	}
	return v.renderWrite("unpark.html", "Unpark", form, nil)
}

func (v *request) parkedMessage(text string) (*admin.Message, error) {
	sequence, err := strconv.ParseUint(text, 10, 63)
	if err != nil || sequence == 0 {
		return nil, errNoPage
	}
	route, _ := v.messageRoute(v.queueRef())
	var found admin.MessagePage
	if err := v.get(fmt.Sprintf("%s?state=any&limit=1&after=%d&preview=%d", v.queueRef().Path(route), sequence-1, previewLength), &found); err != nil {
		return nil, err
	}
	if len(found.Messages) == 0 || found.Messages[0].Sequence != sequence || !found.Messages[0].Parked {
		return nil, refusef(http.StatusConflict, "the group was unparked, or its first message has left the queue")
	}
	return &found.Messages[0], nil
}

func submitUnpark(v *request) error {
	form := v.httpRequest.PostForm
	if form.Has("all") {
		return v.unparkAll()
	}
	route := v.queueRef().Path("unpark") + viewQuery{"seen": form.Get("seen")}.With() // ensures that only the message shown on the page can be removed
	index, err := v.write(http.MethodPost, route, admin.Unpark{Group: form.Get("group"), Head: form.Get("head")}, nil)
	if err != nil {
		return err
	}
	return v.redirectToOutcome(outcome{Kind: "unparked", Index: index, Count: 1})
}

// unparkAll unparks all groups. Their first messages are always retried, since the user has not reviewed them.
func (v *request) unparkAll() error {
	done := outcome{Kind: "unparked"}
	for args := (admin.Unpark{All: true}); ; {
		v.httpRequest.PostForm.Set("after", args.After) // gives each step its own idempotency key
		var step admin.Unparked
		index, err := v.write(http.MethodPost, v.queueRef().Path("unpark"), args, &step)
		if err != nil && done.Count > 0 { // report partial progress; the usual error page says that nothing changed
			return refusef(http.StatusServiceUnavailable, "unparked %s, but the others may still be parked: %v", plural(done.Count, "group"), err)
		}
		if err != nil {
			return err
		}
		done.Count, done.Index = done.Count+step.Unparked, index
		if args.After = step.Next; step.Next == "" {
			return v.redirectToOutcome(done)
		}
	}
}
