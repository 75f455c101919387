package schedulerapi

import (
	"cmp"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/scheduler"
	"holdfast.internal/internal/services/eventbridge/targetapi"
	"holdfast.internal/raftfsm"
)

// These authorization rules parse requests as the handlers do, but leave validation errors to the handlers.

// onSubject authorizes an action on the schedule or group that the request names.
func onSubject(r *awsapi.Request, action string) error {
	return authorize(r, action, func(key scheduler.Key) scheduler.Key { return key })
}

// authorize authorizes an action on the resource derived from the schedule or group that the request names.
func authorize(r *awsapi.Request, action string, resource func(subject scheduler.Key) scheduler.Key) error {
	key, err := inputOf(r).subject()
	if err != nil || !r.Caller.Signed {
		return awsapi.OnNothing(r, action)
	}
	return r.AuthorizeResource(action, raftfsm.KeyOf(resourceID(resource(key))), false)
}

// allSchedules returns the wildcard key whose ARN ends in schedule/GROUP/*, or in schedule/*/* if key has no group.
func allSchedules(key scheduler.Key) scheduler.Key {
	key.Group.Name, key.Name = cmp.Or(key.Group.Name, "*"), "*"
	return key
}

func mayListSchedules(r *awsapi.Request, action string) error {
	return authorize(r, action, allSchedules)
}

func mayListGroups(r *awsapi.Request, action string) error {
	return authorize(r, action, func(key scheduler.Key) scheduler.Key {
		key.Group.Name = "*"
		return key
	})
}

// mayPutSchedule authorizes creating or updating a schedule. It also requires permission to pass the role or else to
// send to the destination, and to send to the dead-letter queue, because the caller's permissions are not checked at
// delivery time.
func mayPutSchedule(r *awsapi.Request, action string) error {
	d, err := inputOf(r).definition()
	if err != nil {
		return awsapi.OnNothing(r, action)
	}
	if err := onSubject(r, action); err != nil {
		return err
	}
	if err := targetapi.Bind(r, &d.config.Target, d.details.RoleARN, d.details.ARN); err != nil {
		return err
	}
	return targetapi.Authorize(r, d.config.Target, targetapi.Event{Source: d.details.Source, DetailType: d.details.DetailType})
}

// mayCreateGroup also requires scheduler:TagResource if the request has tags.
func mayCreateGroup(r *awsapi.Request, action string) error {
	if err := mayTag(r, action); err != nil || len(inputOf(r).Tags()) == 0 {
		return err
	}
	return onSubject(r, "scheduler:TagResource")
}

// mayDeleteGroup also requires scheduler:DeleteSchedule on the group's schedules, as AWS does.
func mayDeleteGroup(r *awsapi.Request, action string) error {
	if err := onSubject(r, action); err != nil {
		return err
	}
	return authorize(r, "scheduler:DeleteSchedule", allSchedules)
}

func mayTag(r *awsapi.Request, action string) error {
	r.NoteTags(inputOf(r).Tags())
	return onSubject(r, action)
}

func mayUntag(r *awsapi.Request, action string) error {
	r.NoteTagKeys(inputOf(r).TagKeys())
	return onSubject(r, action)
}
