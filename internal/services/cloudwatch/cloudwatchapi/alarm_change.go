package cloudwatchapi

import (
	"encoding/json"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/internal/services/cloudwatch/alarmtext"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/raftfsm"
)

const (
	maxAlarmNames = 100
	maxReason     = 1023 // in characters
	maxReasonData = 4000 // in characters
)

func readAlarmNames(in awsshape.Input) []string {
	return in.Texts("AlarmNames", maxAlarmNames, 1, maxAlarmName)
}

func readStateValue(in awsshape.Input) cloudwatch.StateValue {
	return cloudwatch.StateValue(in.Enum("StateValue", string(cloudwatch.StateInsufficientData), string(cloudwatch.StateAlarm), string(cloudwatch.StateOK)))
}

// changeAlarms proposes a command for the alarms named in the request. As in AWS, unknown names are ignored.
func changeAlarms(r *awsapi.Request, command func(names []string) raftfsm.Command) error {
	in := inputOf(r)
	in.Require("AlarmNames")
	names := readAlarmNames(in)
	if err := in.Err(); err != nil || len(names) == 0 {
		return err
	}
	_, err := awsapi.Do[any](r, command(names))
	return err
}

func deleteAlarms(r *awsapi.Request) error {
	return changeAlarms(r, func(names []string) raftfsm.Command {
		return cloudwatch.DeleteAlarms{Account: r.Caller.Account, Names: names}
	})
}

func setActionsEnabled(enabled bool) func(*awsapi.Request) error {
	return func(r *awsapi.Request) error {
		return changeAlarms(r, func(names []string) raftfsm.Command {
			return cloudwatch.SetActionsEnabled{Account: r.Caller.Account, Names: names, Enabled: enabled}
		})
	}
}

// setAlarmState reads the alarm and builds the notification for that revision. If the alarm changes before the command
// is applied, the request is retried from the start.
func setAlarmState(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("AlarmName", "StateValue", "StateReason")
	key := cloudwatch.Key{Account: r.Caller.Account, Name: readAlarmName(in)}
	next := cloudwatch.Status{Value: readStateValue(in), Reason: in.Text("StateReason", 0, maxReason), ReasonData: in.Text("StateReasonData", 0, maxReasonData)}
	if err := in.Err(); err != nil {
		return err
	}
	if next.ReasonData != "" && !json.Valid([]byte(next.ReasonData)) {
		return errInvalidFormat.With("The parameter StateReasonData must be valid JSON.")
	}
	a, err := awsapi.Do[cloudwatch.Alarm](r, cloudwatch.GetAlarm{Key: key})
	if err != nil || a.Status.Value == next.Value {
		return err
	}
	notification := alarmtext.Notification(r.Settings.ARNs(), &a, next, clustertime.Time(r.Config.Now().UnixMilli()))
	transition := cloudwatch.Transition{Key: key, Revision: a.Revision, Status: next, Notification: notification}
	if _, err = awsapi.Do[any](r, cloudwatch.SetAlarmState{Transition: transition}); hasCode(err, cloudwatch.Stale) {
		return raftfsm.ErrOutdated
	}
	return err
}
