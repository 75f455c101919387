package console

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/services/eventbridge/targetadmin"
	"holdfast.internal/trouble"
)

// targetRedrive is the latest redrive of a target's dead letters.
type targetRedrive struct {
	Status         string
	Running        bool
	StartedMS      int64
	Moved, Skipped uint64
}

func targetRedriveRoute(subscription string) string {
	return pathOf("subscriptions", subscription, "redrive")
}

// latestTargetRedrive returns nil if there was no redrive, or the user may not read it.
func (v *request) latestTargetRedrive(t targetadmin.Target) *targetRedrive {
	var p admin.RedriveProgress
	route := targetRedriveRoute(t.Subscription)
	if t.Subscription == "" || t.DeadLetterARN == "" || v.may(http.MethodGet, route) != nil || v.get(route, &p) != nil || p.StartedMS == 0 {
		return nil
	}
	return &targetRedrive{redriveStatus(&p), p.Running, p.StartedMS, p.Moved, p.Skipped}
}

// targetRedrivePath returns the path of the form that redrives a target of source, which is a rule or a schedule.
func targetRedrivePath(source trouble.Subject, subscription string) string {
	if source.Type == trouble.ScheduleSubject {
		return "/schedule/redrive" + nestedRefOf(source).query()
	}
	return withParameter("/rule/redrive"+nestedRefOf(source).query(), "subscription="+url.QueryEscape(subscription))
}

func (v *request) redriveTargetButton(source trouble.Subject, subscription string) action {
	return action{Label: "Redrive…", Path: targetRedrivePath(source, subscription), Denied: v.may(http.MethodPost, targetRedriveRoute(subscription))}
}

// redriveButtons returns the button that cancels a target's running redrive, or else the one that starts one.
func (v *request) redriveButtons(source trouble.Subject, t targetadmin.Target, latest *targetRedrive) actionBar {
	switch {
	case latest != nil && latest.Running:
		return actionBar{v.cancelRedriveButton(source, t.Subscription)}
	case t.DeadLetterARN != "" && t.Subscription != "":
		return actionBar{v.redriveTargetButton(source, t.Subscription)}
	}
	return nil
}

func (v *request) cancelRedriveButton(source trouble.Subject, subscription string) action {
	path := strings.Replace(targetRedrivePath(source, subscription), "?", "/cancel?", 1)
	return action{Label: "Cancel redrive", Path: path, Direct: true, Denied: v.may(http.MethodDelete, targetRedriveRoute(subscription))}
}

func redriveRuleTarget(v *request, r ruleRef) error {
	rule, err := v.readRule(r)
	if err != nil {
		return err
	}
	for _, t := range rule.Targets {
		if t.Subscription == v.httpRequest.URL.Query().Get("subscription") {
			return v.serveTargetRedrive("target "+t.ID+" of "+r.Name, r.subject(), t.Target, r.crumbs())
		}
	}
	return refusef(http.StatusNotFound, "the rule no longer has this target")
}

func redriveSchedule(v *request, s scheduleRef) error {
	schedule, err := v.readSchedule(s)
	if err != nil {
		return err
	}
	return v.serveTargetRedrive("schedule "+s.Name, s.subject(), schedule.Target, s.crumbs())
}

func (v *request) serveTargetRedrive(name string, source trouble.Subject, t targetadmin.Target, parents []crumb) error {
	if strings.HasSuffix(v.path(), "/cancel") {
		return v.cancelTargetRedrive(name, source, t, parents)
	}
	f := formBehind(action{Label: "Start redrive"}, "Redrive "+name, source.Account, parents)
	var obstacle error
	switch {
	case t.DeadLetterARN == "":
		obstacle = refusef(http.StatusConflict, "the target has no dead-letter queue")
	case t.Subscription == "":
		obstacle = refusef(http.StatusConflict, "the schedule has no dead letters")
	default:
		f.Denied = v.redriveTargetButton(source, t.Subscription).Denied
		f.Intro = "The redrive delivers this target's dead letters from " + destinationLink(t.DeadLetterARN).Text + " to " + destinationLink(t.ARN).Text +
			". Other messages stay in the dead-letter queue. Messages that fail again are dead-lettered again."
		if t.Problem != "" && f.Denied == nil { // the route denies and audits
			obstacle = stillFailing(t.Problem)
		}
	}
	f.Denied = cmp.Or(f.Denied, obstacle)
	f.Groups = []fieldGroup{{Legend: "Redrive", Fields: []field{
		{Name: "rate", Label: "Maximum rate (messages per second)", Kind: numberField, Default: strconv.Itoa(redriveRate), Min: 1, Max: admin.MaxRedriveRate},
	}}}
	f.load(v, nil)
	return f.serve(v, func(*api) (string, error) {
		if obstacle != nil {
			return "", obstacle
		}
		return donePath("redrive", "started", source), v.startSubscriptionRedrive(targetRedriveRoute(t.Subscription))
	})
}

func (v *request) cancelTargetRedrive(name string, source trouble.Subject, t targetadmin.Target, parents []crumb) error {
	f := formBehind(v.cancelRedriveButton(source, t.Subscription), "Cancel the redrive of "+name, source.Account, parents)
	f.Intro = "Messages that have not been redriven yet stay in the dead-letter queue."
	if t.Subscription == "" {
		f.Denied = refusef(http.StatusConflict, "no redrive is running")
		return f.serve(v, func(*api) (string, error) { return "", f.Denied })
	}
	return f.serve(v, func(*api) (string, error) {
		_, err := v.call(http.MethodDelete, targetRedriveRoute(t.Subscription), nil, nil)
		if statusOf(err) == http.StatusConflict {
			if latest := v.latestTargetRedrive(t); latest != nil && latest.Status == "canceled" { // a double click
				err = nil
			}
		}
		return donePath("redrive", "canceled", source), err
	})
}

// stillFailing returns the error for a redrive of which every delivery would fail.
func stillFailing(cause string) error {
	return refusef(http.StatusConflict, "every delivery would fail again, because %s; fix that first, then reload this page", cause)
}

// redrivableTarget is a target on the redrive page of its dead-letter queue.
type redrivableTarget struct {
	Source    trouble.Subject
	ARN, Path string
}

// deadLetterTargets lists the targets that the user may see whose dead-letter queue is q.
func (v *request) deadLetterTargets(q queueRef) (found []redrivableTarget, incomplete bool, err error) {
	var senders admin.QueueTopics
	err = v.get(q.Path("topics")+"?targets=true", &senders)
	for _, t := range senders.DeadLetterTargets {
		source := trouble.SubjectOfSource(t.SourceARN)
		found = append(found, redrivableTarget{source, t.ARN, targetRedrivePath(source, t.Subscription)})
	}
	return found, senders.Incomplete, err
}

// targetFixFor returns the form that fixes a finding about a rule or schedule, or the zero action.
func (v *request) targetFixFor(f trouble.Finding) action {
	switch string(f.Subject.Type) + " " + f.Kind {
	case "rule rule-never-matches":
		return v.nestedButton(f.Subject, "Edit rule", "/rule/edit", "events:PutRule")
	case "rule target-gone", "rule target-denied", "rule target-failing", "rule dead-letter-queue-gone", "rule no-target-dead-letter-queue":
		fix := v.nestedButton(f.Subject, "Edit targets", "/rule", "events:PutTargets")
		fix.Path += "#targets"
		return fix
	case "schedule target-gone", "schedule target-denied", "schedule dead-letter-queue-gone", "schedule no-target-dead-letter-queue":
		return v.nestedButton(f.Subject, "Edit schedule", "/schedule/edit", "scheduler:UpdateSchedule")
	case "schedule schedule-failed":
		if !strings.Contains(f.Text, "schedule redrive") { // the occurrence was lost
			break
		}
		if schedule, err := v.readSchedule(scheduleRef{nestedRefOf(f.Subject)}); err == nil && schedule.Target.Subscription != "" {
			return v.redriveTargetButton(f.Subject, schedule.Target.Subscription)
		}
	}
	return action{}
}
