package cloudwatchapi

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/pure/clustertime"
)

var historyTypes = []string{
	string(cloudwatch.ConfigurationUpdate), string(cloudwatch.StateUpdate), string(cloudwatch.Action), "AlarmContributorStateUpdate", "AlarmContributorAction",
}

func describeAlarmHistory(r *awsapi.Request) error {
	const scope = "alarm-history"
	in := inputOf(r)
	in.Unsupported("AlarmContributorId")
	q := cloudwatch.ListHistory{
		Account: r.Caller.Account, Name: readAlarmName(in), Type: cloudwatch.HistoryType(in.Enum("HistoryItemType", historyTypes...)),
		Start: readDate(in, "StartDate"), End: readDate(in, "EndDate"), Limit: readMaxRecords(in),
		Ascending: in.Enum("ScanBy", "TimestampDescending", "TimestampAscending") == "TimestampAscending",
	}
	after, validToken := readPageToken(in, scope)
	sequence, err := strconv.ParseUint(cmp.Or(after, "0"), 10, 64)
	var page cloudwatch.HistoryPage
	switch wanted := wantsMetricAlarms(in); {
	case in.Err() != nil:
		return in.Err()
	case !validToken || err != nil:
		return errBadToken
	case wanted:
		q.After = sequence
		if page, err = awsapi.Do[cloudwatch.HistoryPage](r, q); err != nil {
			return err
		}
	}
	out := awsshape.Write(r)
	awsshape.WriteList(out, "AlarmHistoryItems", page.Items, func(item cloudwatch.HistoryItem) {
		summary, data := describeItem(item)
		out.Text("AlarmName", item.Name)
		out.Text("AlarmType", metricAlarmType)
		out.Time("Timestamp", utc(item.Time))
		out.Text("HistoryItemType", string(item.Event.Type()))
		out.Text("HistorySummary", summary)
		out.Text("HistoryData", data.String())
	})
	if page.More {
		out.Text("NextToken", awsapi.PageToken(scope, strconv.FormatUint(page.Items[len(page.Items)-1].Sequence, 10)))
	}
	return nil
}

// readDate reads a timestamp member. It returns 0 only if the member is absent.
func readDate(in awsshape.Input, member string) clustertime.Time {
	if !in.Has(member) {
		return 0
	}
	return clustertime.Time(max(1, in.Time(member).UnixMilli()))
}

// historyData is the JSON in HistoryData. Unlike in AWS, it omits the alarm's configuration and the notification.
type historyData struct {
	Version string `json:"version,omitempty"`
	Type    string `json:"type,omitempty"`

	OldState *historyState `json:"oldState,omitempty"`
	NewState *historyState `json:"newState,omitempty"`

	ActionState          string           `json:"actionState,omitempty"`
	StateUpdateTimestamp clustertime.Time `json:"stateUpdateTimestamp,omitempty"`
	NotificationResource string           `json:"notificationResource,omitempty"`
	Error                string           `json:"error,omitempty"`
}

type historyState struct {
	Value      cloudwatch.StateValue `json:"stateValue"`
	Reason     string                `json:"stateReason"`
	ReasonData json.RawMessage       `json:"stateReasonData,omitempty"`
}

func historyStateOf(s cloudwatch.Status) *historyState {
	return &historyState{s.Value, s.Reason, json.RawMessage(s.ReasonData)}
}

// String returns the JSON text without HTML escaping, so that the "->" in a state reason stays readable.
func (d historyData) String() string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(d) // only ReasonData could fail to encode, and it was validated before being stored
	return strings.TrimSuffix(text.String(), "\n")
}

func describeItem(item cloudwatch.HistoryItem) (summary string, data historyData) {
	const version = "1.0"
	alarm := `Alarm "` + item.Name + `" `
	action := historyData{StateUpdateTimestamp: item.Time, NotificationResource: item.Action}
	switch item.Event {
	case cloudwatch.Created:
		return alarm + "created", historyData{Version: version, Type: "Create"}
	case cloudwatch.Updated:
		return alarm + "updated", historyData{Version: version, Type: "Update"}
	case cloudwatch.Deleted:
		return alarm + "deleted", historyData{Version: version, Type: "Delete"}
	case cloudwatch.ActionSucceeded:
		action.ActionState = "Succeeded"
		return "Successfully executed action " + item.Action, action
	case cloudwatch.ActionFailed:
		action.ActionState, action.Error = "Failed", "SNS rejected the notification: "+item.Failure
		return "Failed to execute action " + item.Action, action
	case cloudwatch.EventDropped:
		action.ActionState, action.Error = "Failed", "The event was dropped: "+item.DropReason()
		return "Failed to send an event to the default event bus", action
	}
	return "Alarm updated from " + string(item.Old.Value) + " to " + string(item.New.Value),
		historyData{Version: version, OldState: historyStateOf(item.Old), NewState: historyStateOf(item.New)}
}
