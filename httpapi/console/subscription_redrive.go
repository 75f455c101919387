package console

import (
	"net/http"
	"strconv"
	"time"

	"holdfast.internal/httpapi/admin"
)

// subscriptionRedrive is the template data for subscription_redrive.html.
type subscriptionRedrive struct {
	ARN, TopicPath, Cancel string
	Progress               admin.RedriveProgress
	Rate                   string
	MaxRate                int
	Denied, Problem        error
	cells                  map[string]string
}

// Cell returns the live (polled) value with the given key.
func (r *subscriptionRedrive) Cell(key string) liveCell { return cellOf(r.cells, key) }

// subscriptionRedrivePage shows the latest redrive of a subscription's dead letters. A POST starts a new redrive.
func subscriptionRedrivePage(v *request) error {
	t, sub, err := v.subscription()
	if err != nil {
		return err
	}
	r := &subscriptionRedrive{ARN: t.ARN + ":" + sub.ID, TopicPath: t.Path, Rate: strconv.Itoa(redriveRate), MaxRate: admin.MaxRedriveRate}
	route := pathOf("subscriptions", r.ARN, "redrive")
	var obstacle error
	if r.Denied = v.may(http.MethodPost, route); r.Denied == nil && !v.polled() {
		if s, err := v.findSubscription(t, r.ARN); err == nil {
			if missing := v.missingDestination(v.api(t.Account), s.Endpoint); missing != "" {
				obstacle = stillFailing(missing)
			}
		}
		r.Denied = obstacle
	}
	if v.httpRequest.Method == http.MethodPost {
		if r.Problem = obstacle; obstacle == nil {
			r.Problem = v.startSubscriptionRedrive(route)
		}
		if r.Problem == nil {
			return v.redirect(sub.Path("redrive"))
		}
		if statusOf(r.Problem) >= http.StatusInternalServerError {
			return r.Problem
		}
		r.Rate = v.httpRequest.PostFormValue("rate")
	}
	if err := v.get(route, &r.Progress); err != nil {
		return err
	}
	r.Cancel = "holdfast topic redrive --cancel " + r.ARN + " --admin " + v.adminArgument()
	r.cells = map[string]string{
		"status": redriveStatus(&r.Progress), "moved": number(r.Progress.Moved), "skipped": number(r.Progress.Skipped), "foreign": number(r.Progress.Foreign),
	}
	page := t.subview("subscription_redrive.html", "Redrive subscription", r)
	if page.Status = statusOf(r.Problem); r.Problem == nil {
		page.Every, page.Live = 2*time.Second, func() live { return live{Cells: r.cells} }
	}
	return v.render(page)
}

func (v *request) startSubscriptionRedrive(route string) error {
	perSecond, err := v.positiveField("rate")
	if err == nil {
		_, err = v.call(http.MethodPost, route, admin.SubscriptionRedrive{Rate: perSecond}, nil)
	}
	return err
}

func redriveStatus(p *admin.RedriveProgress) string {
	switch {
	case p.StartedMS == 0:
		return "not started"
	case p.Paused:
		return "waiting until the subscription is resumed"
	case p.Running:
		return "running"
	case p.Cancelled:
		return "canceled"
	case p.Failure != "":
		return "failed: " + p.Failure
	}
	return "completed"
}
