package resources

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
)

// existingGroup is a schedule group as the API describes it.
type existingGroup struct{ Arn, State string }

func (a *applier) applyGroup(ctx context.Context, g *scheduleGroup, o *outcome) error {
	path := "/schedule-groups/" + url.PathEscape(g.name)
	read := func() (have *existingGroup, err error) {
		err = a.REST(ctx, http.MethodGet, path, nil, &have)
		return have, err
	}
	create := func() error { return a.REST(ctx, http.MethodPost, path, groupRequest{tagList(g.tags)}, nil) }
	return reconcile(a, o, read, create, func(have *existingGroup) error {
		if have.State == "DELETING" {
			return rejectionError(transitionError(have.State).Error())
		}
		path := "/tags/" + url.QueryEscape(have.Arn)
		return a.applyTags(o, g.tags, tagger{
			list: func(out any) error { return a.REST(ctx, http.MethodGet, path, nil, out) },
			add:  func(tags []tag) error { return a.REST(ctx, http.MethodPost, path, groupRequest{tags}, nil) },
		})
	})
}

// applySchedule replaces a schedule's whole configuration, as UpdateSchedule does. If the file omits State, the current
// value is kept, so that a restart does not enable a schedule that was disabled through the API.
func (a *applier) applySchedule(ctx context.Context, s *schedule, o *outcome) error {
	if err := cmp.Or(requireApplied(a.groups[s.group], "schedule group", s.group), a.requireDestination(s.destination)); err != nil {
		return err
	}
	path, want := "/schedules/"+url.PathEscape(s.name), s.request(a.Scope, a.Account)
	read := func() (have *scheduleRequest, err error) {
		err = a.REST(ctx, http.MethodGet, path+"?"+url.Values{"groupName": {s.group}}.Encode(), nil, &have)
		return have, err
	}
	changes := func(have *scheduleRequest) []Difference {
		want.State = cmp.Or(want.State, have.State)
		return allDifferences(have.attributes(), want.attributes())
	}
	if s.settings.hasElapsed() { // writing a past one-time schedule would fire it, possibly again
		have, err := read()
		if err != nil && !isNotFound(err) {
			return err
		}
		o.done = true
		if have == nil || len(changes(have)) > 0 {
			o.warning = "its time has passed, so it was not created or updated; remove it from the file, or give it a time in the future"
		}
		return nil
	}
	create := func() error { return a.REST(ctx, http.MethodPost, path, want, nil) }
	return reconcile(a, o, read, create, func(have *scheduleRequest) error {
		return a.write(o, changes(have), func() error { return a.REST(ctx, http.MethodPut, path, want, nil) })
	})
}
