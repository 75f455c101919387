package cloudwatchadmin

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/raftfsm"
)

// pageSize is the maximum number of alarms per page, and of history items returned for one alarm.
const pageSize = 100

const withheldCondition = "(details require the holdfast:Read permission on the alarm)"

func (s *service) listAlarms(w http.ResponseWriter, r *http.Request) {
	account, queue, topic, after := r.FormValue("account"), r.FormValue("queue"), r.FormValue("topic"), r.FormValue("after")
	alarms := slices.DeleteFunc(s.alarms(), func(a *cloudwatch.Alarm) bool {
		return account != "" && a.Account != account || !s.port.Lists(r, subjectOf(a.Key)) ||
			queue != "" && !hasDimension(a, "QueueName", queue) || topic != "" && !hasDimension(a, "TopicName", topic) ||
			queue+topic != "" && !s.mayRead(r, a) // filtering would reveal which resource the alarm watches
	})
	list, state := AlarmList{Alarms: []Alarm{}, Counts: countByState(alarms)}, cloudwatch.StateValue(r.FormValue("state"))
	if _, valid := list.Counts[state]; state != "" && !valid {
		s.port.Reject(w, http.StatusBadRequest, fmt.Sprintf("invalid state %.64q: expected OK, ALARM or INSUFFICIENT_DATA", state))
		return
	}
	var last string
	for _, a := range alarms {
		place := a.Account + "/" + a.Name
		if place <= after || state != "" && a.Status.Value != state {
			continue
		}
		if len(list.Alarms) == pageSize {
			list.Next = last
			break
		}
		listed := summarize(a)
		if !s.mayRead(r, a) {
			listed.Condition = withheldCondition
		}
		list.Alarms, last = append(list.Alarms, listed), place
	}
	s.port.Respond(w, list)
}

func (s *service) mayRead(r *http.Request, a *cloudwatch.Alarm) bool {
	return s.port.Allows(r, adminapi.Readers(adminapi.Fixed(subjectOf(a.Key))))
}

func metricsOf(a *cloudwatch.Alarm) (metrics []metricdata.Metric) {
	for _, q := range a.Queries() {
		if q.MetricStat != nil {
			metrics = append(metrics, q.MetricStat.Metric)
		}
	}
	return metrics
}

func hasDimension(a *cloudwatch.Alarm, name, value string) bool {
	return slices.ContainsFunc(metricsOf(a), func(m metricdata.Metric) bool {
		return slices.Contains(m.Dimensions, metricdata.Dimension{Name: name, Value: value})
	})
}

func summarize(a *cloudwatch.Alarm) Alarm {
	return Alarm{
		Account: a.Account, Name: a.Name, State: a.Status.Value, SinceMS: int64(a.StateUpdated),
		Condition: conditionText(&a.Config), ActionsEnabled: a.ActionsEnabled,
	}
}

func (s *service) getAlarm(w http.ResponseWriter, r *http.Request) {
	key := queryKey(r)
	if key.Account == "" || key.Name == "" {
		s.port.Reject(w, http.StatusBadRequest, "the parameters account and name are required")
		return
	}
	var (
		a       *cloudwatch.Alarm
		found   bool
		history cloudwatch.HistoryPage
	)
	s.node.View(func(v raftfsm.View) {
		if a, found = cloudwatch.Lookup(v, key); found {
			history = cloudwatch.History(v, cloudwatch.ListHistory{Account: key.Account, Name: key.Name, Limit: pageSize})
		}
	})
	if !found {
		s.port.Reject(w, http.StatusNotFound, fmt.Sprintf("alarm %.255q does not exist in account %.64q", key.Name, key.Account))
		return
	}
	s.port.Respond(w, describe(a, history.Items, s.node.Settings().ARNs()))
}

func describe(a *cloudwatch.Alarm, history []cloudwatch.HistoryItem, scope arns.Scope) AlarmDetails {
	d := AlarmDetails{
		Alarm: summarize(a), ARN: a.ARN(scope), Description: a.Description, Reason: a.Status.Reason, Queries: []Query{},
		TreatMissingData: cmp.Or(a.TreatMissingData, cloudwatch.TreatAsMissing), Actions: actionsOf(a), Tags: map[string]string{},
		UpdatedMS: int64(a.ConfigUpdated), History: []Event{},
	}
	for _, q := range a.Metrics {
		d.Queries = append(d.Queries, Query{q.ID, queryText(q)})
	}
	for _, tag := range a.Tags {
		d.Tags[tag.Key] = tag.Value
	}
	for _, item := range history {
		d.History = append(d.History, Event{int64(item.Time), item.Event, eventText(item), item.New.Reason})
	}
	return d
}

func actionsOf(a *cloudwatch.Alarm) []Action {
	actions := []Action{}
	for _, state := range []cloudwatch.StateValue{cloudwatch.StateAlarm, cloudwatch.StateOK, cloudwatch.StateInsufficientData} {
		for _, arn := range a.Actions(state) {
			actions = append(actions, Action{state, topicName(arn)})
		}
	}
	return actions
}

func topicName(arn string) string { return arn[strings.LastIndexByte(arn, ':')+1:] }
