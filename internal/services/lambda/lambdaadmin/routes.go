package lambdaadmin

import (
	"cmp"
	"net/http"
	"slices"

	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
)

const withheldDetail = "(details require the sqs:ReceiveMessage permission)"

func (s *service) listFunctions(w http.ResponseWriter, r *http.Request) {
	account := r.FormValue("account")
	if name := r.FormValue("name"); name != "" {
		s.port.Respond(w, s.oneFunction(r, account, name))
		return
	}
	list := s.functions(r, account)
	list.MappingList = s.describe(r, func(m lambda.Mapping) bool {
		return (account == "" || m.Account == account) && s.port.Lists(r, queueSubject(m))
	})
	s.port.Respond(w, list)
}

func (s *service) listQueueMappings(w http.ResponseWriter, r *http.Request) {
	s.port.Respond(w, s.describe(r, func(m lambda.Mapping) bool {
		return m.Account == r.PathValue("account") && m.QueueName == r.PathValue("name")
	}))
}

func (s *service) describe(r *http.Request, selects func(lambda.Mapping) bool) MappingList {
	mappings := slices.DeleteFunc(s.mappings(), func(m lambda.Mapping) bool { return !selects(m) })
	slices.SortFunc(mappings, byName)
	d, list := s.directory(), MappingList{Mappings: make([]Mapping, len(mappings))}
	stats, err := s.statsOf(r.Context(), mappings)
	if err != nil {
		list.StatisticsError = "the leader did not respond" // err is not shown, because it may contain the leader's address
	}
	for i, m := range mappings {
		list.Mappings[i] = Mapping{
			UUID: m.UUID, Account: m.Account, Queue: m.QueueName, Function: m.Function, State: m.Status, Reason: m.Reason, Paused: m.Paused,
			BatchSize: m.BatchSize, BatchingWindowMS: m.BatchingWindow.Milliseconds(), MaximumConcurrency: m.MaximumConcurrency,
			ReportBatchItemFailures: m.ReportBatchItemFailures, Filters: len(m.Filters), Invokes: refOf(d, new(d.Named(m.Account, m.Function))),
		}
		if err == nil {
			list.Mappings[i].Statistics = s.statistics(r, m, stats[m.UUID])
		}
	}
	return list
}

func byName(a, b lambda.Mapping) int {
	return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.QueueName, b.QueueName), cmp.Compare(a.Function, b.Function))
}

func (s *service) statistics(r *http.Request, m lambda.Mapping, stats lambdaworker.MappingStats) *Statistics {
	described := &Statistics{
		RunningCalls: stats.Running, ConcurrencyLimit: stats.Concurrency, Stall: string(stats.Stall),
		Polled: stats.Polled, Filtered: stats.Filtered, Invoked: stats.Invoked, Failed: stats.Failed, Deleted: stats.Deleted,
	}
	if stats.LastFailure != "" {
		detail := stats.LastFailureDetail
		if detail != "" && !s.seesMessages(r, m) { // a function's error can quote the message
			detail = withheldDetail
		}
		described.LastFailure = &Failure{AtMS: int64(stats.LastFailureAt), Kind: stats.LastFailure, Detail: detail}
	}
	return described
}

func (s *service) seesMessages(r *http.Request, m lambda.Mapping) bool {
	return s.port.Allows(r, adminapi.Rule{
		Target:  adminapi.Fixed(queueSubject(m)),
		Actions: []string{adminapi.ActionRead, "sqs:ReceiveMessage"},
	})
}
