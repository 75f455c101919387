package cloudwatchapi

import (
	"cmp"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// These authorization rules parse requests as the handlers do, but leave validation errors to the handlers.

// authorizeAlarms authorizes an action on each of the caller's alarms with the given names.
func authorizeAlarms(r *awsapi.Request, action string, names ...string) error {
	if !r.Caller.Signed {
		return awsapi.OnNothing(r, action)
	}
	for _, name := range names {
		key := cloudwatch.Key{Account: r.Caller.Account, Name: name}
		if err := r.AuthorizeResource(action, raftfsm.KeyOf(key.ResourceID()), false); err != nil {
			return err
		}
	}
	return nil
}

// onAllAlarms authorizes a read that names no alarm, against the ARN that ends in alarm:*.
func onAllAlarms(r *awsapi.Request, action string) error {
	all := cloudwatch.Key{Account: r.Caller.Account, Name: "*"}
	return r.Authorize(action, &policy.Resource{ARN: all.ARN(r.Settings.ARNs()), Account: all.Account}, nil)
}

func onAlarm(r *awsapi.Request, action string) error {
	return authorizeAlarms(r, action, readAlarmName(inputOf(r)))
}

func onEachAlarm(r *awsapi.Request, action string) error {
	return authorizeAlarms(r, action, readAlarmNames(inputOf(r))...)
}

func mayDescribeAlarms(r *awsapi.Request, action string) error {
	if len(readAlarmNames(inputOf(r))) == 0 {
		return onAllAlarms(r, action)
	}
	return onEachAlarm(r, action)
}

func mayDescribeHistory(r *awsapi.Request, action string) error {
	if readAlarmName(inputOf(r)) == "" {
		return onAllAlarms(r, action)
	}
	return onAlarm(r, action)
}

// mayPutAlarm authorizes PutMetricAlarm. It also requires permission to publish to the alarm's topics, because the
// caller's permissions are not checked when notifications are sent.
func mayPutAlarm(r *awsapi.Request, action string) error {
	in := inputOf(r)
	tags, actions := in.Tags(), readActions(in)
	r.NoteTags(tags)
	normalized := actions.AllActions()
	for i, arn := range normalized {
		normalized[i] = r.Settings.Partition.Normalize(arn)
	}
	r.NoteList("cloudwatch:alarmactions", normalized)
	if err := onAlarm(r, action); err != nil {
		return err
	}
	if len(tags) > 0 {
		if err := onAlarm(r, "cloudwatch:TagResource"); err != nil {
			return err
		}
	}
	topics, err := topicsOf(r, &actions)
	if err := cmp.Or(checkActions(&actions), err); err != nil {
		return err
	}
	for _, topic := range topics {
		if err := r.AuthorizeResource("sns:Publish", raftfsm.TopicResource(topic), false); err != nil {
			return err
		}
	}
	return nil
}

func onTaggedAlarm(r *awsapi.Request, action string) error {
	key, err := readTaggedKey(r, inputOf(r))
	if err != nil {
		return awsapi.OnNothing(r, action)
	}
	return authorizeAlarms(r, action, key.Name)
}

func mayTag(r *awsapi.Request, action string) error {
	r.NoteTags(inputOf(r).Tags())
	return onTaggedAlarm(r, action)
}

func mayUntag(r *awsapi.Request, action string) error {
	r.NoteTagKeys(inputOf(r).TagKeys())
	return onTaggedAlarm(r, action)
}
