package console

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/sqs"
)

// tickedChange is a redrive or deletion of individual messages: a single message, or those selected in a list.
type tickedChange struct {
	title, outcome string
	Moves          bool
}

var (
	movingBack = tickedChange{title: "Redrive messages", outcome: "moved", Moves: true}
	discarding = tickedChange{title: "Delete messages", outcome: "discarded"}
)

// tick identifies a selected message. Forms encode it as SEQUENCE:ID.
type tick struct {
	Sequence uint64
	ID       string
}

// parseTicks parses the selected messages and sorts them in queue order, which a redrive must preserve.
func parseTicks(fields []string) (ticks []tick, err error) {
	if len(fields) == 0 || len(fields) > sqs.MaxSeenMessages {
		return nil, refusef(http.StatusBadRequest, "select between 1 and %d messages (%d selected)", sqs.MaxSeenMessages, len(fields))
	}
	for _, field := range fields {
		before, id, _ := strings.Cut(field, ":")
		sequence, err := strconv.ParseUint(before, 10, 63)
		if _, ok := admin.ParseMessageID(id); !ok || err != nil || sequence == 0 {
			return nil, refusef(http.StatusBadRequest, "message %.80q must have the form SEQUENCE:ID", field)
		}
		ticks = append(ticks, tick{sequence, strings.ToLower(id)})
	}
	slices.SortFunc(ticks, func(a, b tick) int { return cmp.Compare(a.Sequence, b.Sequence) })
	return slices.Compact(ticks), nil
}

func (c tickedChange) route(v *request, t tick) (method, path string, in any) {
	if c.Moves {
		return http.MethodPost, v.queueRef().Path("redrive"), admin.Redrive{MessageID: t.ID}
	}
	return http.MethodDelete, v.queueRef().Path("messages", t.ID), nil
}

type tickedForm struct {
	confirmation
	tickedChange
	Rows     []tickedRow
	Count    int   // number of rows that have no Obstacle
	Withheld error // why the user may not see message contents
}

type tickedRow struct {
	tick
	Message  *admin.Message // nil if the message has left the queue
	Preview  string
	Obstacle string // why the message cannot be changed: gone, inflight, delayed or sourceless
}

func (c tickedChange) page(v *request) error {
	ticks, err := parseTicks(v.httpRequest.URL.Query()["message"])
	if err != nil {
		return err
	}
	list, withheld := v.messageRoute(v.queueRef())
	form := tickedForm{tickedChange: c, Withheld: withheld}
	method, route, _ := c.route(v, ticks[0])
	if form.confirmation, err = v.prepare(method, route); err != nil {
		return err
	}
	for _, t := range ticks {
		row, err := c.look(v, list, t)
		if err != nil {
			return err
		}
		if form.Rows = append(form.Rows, row); row.Obstacle == "" {
			form.Count++
		}
	}
	return v.renderWrite("ticked.html", c.title, form, nil)
}

// look fetches a selected message by its sequence number, so that a missing message does not cause a queue scan.
func (c tickedChange) look(v *request, list string, t tick) (tickedRow, error) {
	var found admin.MessagePage
	query := fmt.Sprintf("state=any&limit=1&after=%d&preview=%d", t.Sequence-1, previewLength)
	if err := v.get(withParameter(v.queueRef().Path(list), query), &found); err != nil {
		return tickedRow{}, err
	}
	if len(found.Messages) == 0 || found.Messages[0].MessageID != t.ID {
		return tickedRow{tick: t, Obstacle: "gone"}, nil
	}
	m := &found.Messages[0]
	row := tickedRow{tick: t, Message: m, Preview: summarize(*m).String()}
	switch {
	case m.State != "visible" && messageState(*m) != "parked":
		row.Obstacle = m.State
	case c.Moves && m.MovedFrom == "":
		row.Obstacle = "sourceless"
	}
	return row, nil
}

// submit changes the messages one by one. The first change is conditional on all the messages that the page showed, so
// submitting an outdated page changes nothing.
func (c tickedChange) submit(v *request) error {
	ticks, err := parseTicks(v.httpRequest.PostForm["message"])
	if err != nil {
		return err
	}
	done := outcome{Kind: c.outcome}
	for i, t := range ticks {
		sequence := strconv.FormatUint(t.Sequence, 10)
		conditions := url.Values{"sequence": {sequence}}
		for _, seen := range v.httpRequest.PostForm["seen"] {
			if i == 0 || strings.HasPrefix(seen, sequence+":") {
				conditions.Add("seen", seen)
			}
		}
		method, route, in := c.route(v, t)
		index, err := v.write(method, withParameter(route, conditions.Encode()), in, nil)
		if err != nil {
			return c.stopped(v, done, ticks[i:], err)
		}
		done.Count, done.Index = i+1, index
	}
	if c.Moves && len(ticks) == 1 {
		done.MessageID = ticks[0].ID
	}
	return v.redirectToOutcome(done)
}

// stopped reports a partly applied change, for which the usual error page would wrongly say that nothing changed.
func (c tickedChange) stopped(v *request, done outcome, rest []tick, err error) error {
	refusal, ok := errors.AsType[*admin.RouteError](err)
	if !ok || done.Count == 0 {
		return err
	}
	return v.renderWrite("ticked_stopped.html", c.title, struct {
		tickedChange
		Done      outcome
		Rest      []tick
		Refusal   *admin.RouteError
		QueuePath string
	}{c, done, rest, refusal, v.queueRef().Path()}, err)
}
