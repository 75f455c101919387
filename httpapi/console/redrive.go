package console

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/sqs"
)

// redriveRate is the default rate in messages per second, low enough for a consumer that has just been fixed.
const redriveRate = 50

type redriveForm struct {
	confirmation
	Origins       admin.Origins
	Movable       int
	Rate, MaxRate int
	Elsewhere     string // CLI command for messages that cannot return to their source queue
	Subscriptions []subscriptionRef
	Targets       []redrivableTarget
	Incomplete    bool // Subscriptions or Targets may lack entries
}

func redrivePage(v *request) error {
	c, err := v.prepare(http.MethodPost, v.queueRef().Path("redrive"))
	if err != nil {
		return err
	}
	form := redriveForm{confirmation: c, Rate: redriveRate, MaxRate: sqs.MaxMoveRate, Elsewhere: v.redriveCommand("--to QUEUE_ARN")}
	if err := v.get(v.queueRef().Path("origins"), &form.Origins); err != nil {
		return err
	}
	if form.Subscriptions, err = v.deadLetterSubscriptions(v.queueRef()); err != nil {
		return err
	}
	if form.Targets, form.Incomplete, err = v.deadLetterTargets(v.queueRef()); err != nil {
		return err
	}
	for _, origin := range form.Origins.Queues {
		form.Movable += origin.Messages
	}
	return v.renderWrite("redrive.html", "DLQ redrive", form, nil)
}

func submitRedrive(v *request) error {
	perSecond, rateErr := v.positiveField("rate")
	limit, limitErr := v.positiveField("limit")
	if err := cmp.Or(rateErr, limitErr); err != nil {
		return err
	}
	if v.httpRequest.PostForm.Has("one") {
		limit = 1
	}
	index, err := v.write(http.MethodPost, v.queueRef().Path("redrive"), admin.Redrive{Rate: perSecond, Limit: uint64(limit)}, nil)
	if err != nil {
		return err
	}
	return v.redirectToOutcome(outcome{Kind: "started", Index: index, Count: limit})
}

// positiveField parses a form field as a positive integer. It rejects 0, which the route would treat as unlimited.
func (v *request) positiveField(name string) (int, error) {
	text := v.httpRequest.PostFormValue(name)
	n, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || n < 1 {
		return 0, refusef(http.StatusBadRequest, "%s must be a whole number of at least 1, not %.40q", name, text)
	}
	return n, nil
}
