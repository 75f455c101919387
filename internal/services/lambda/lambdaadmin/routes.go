package lambdaadmin

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/raftfsm"
)

const withheldDetail = "(details require the sqs:ReceiveMessage permission)"

func (s *service) listFunctions(w http.ResponseWriter, r *http.Request) {
	account := r.FormValue("account")
	s.port.Respond(w, FunctionList{s.functions(r), s.describe(r, func(m lambda.Mapping) bool {
		return (account == "" || m.Account == account) && s.port.Lists(r, queueSubject(m))
	})})
}

func (s *service) listQueueMappings(w http.ResponseWriter, r *http.Request) {
	s.port.Respond(w, s.describe(r, func(m lambda.Mapping) bool {
		return m.Account == r.PathValue("account") && m.QueueName == r.PathValue("name")
	}))
}

// functions lists the functions that the caller can use. Like all settings, URLs are shown only to the operator: the
// path or query may contain a token, which is not masked.
func (s *service) functions(r *http.Request) []Function {
	settings, list := s.node.Settings(), []Function{}
	if settings.Access == raftfsm.PoliciesEnforce && !s.port.Sees(r, settings.Account) {
		return list
	}
	parsed, _ := delivery.Rules(settings.Delivery).ParseFunctions() // the setting was validated when it was stored
	isOperator := s.port.Allows(r, adminapi.Rule{})
	for name, url := range configuredFunctions(settings) {
		limits, ok := parsed.Limits(lambda.FunctionARN(settings.ARNs(), settings.Account, name))
		if !ok {
			continue
		}
		f := Function{Name: name, TimeoutMS: limits.InvokeTimeout.Milliseconds(), Concurrency: limits.Concurrency}
		if isOperator {
			f.URL = url
		}
		list = append(list, f)
	}
	slices.SortFunc(list, func(a, b Function) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// configuredFunctions yields the name and the masked URL of each entry of the lambda setting.
func configuredFunctions(settings raftfsm.Settings) iter.Seq2[string, string] {
	return func(yield func(name, url string) bool) {
		for entry := range strings.SplitSeq(maskedFunctions(settings), ",") {
			if name, url, ok := strings.Cut(strings.TrimSpace(entry), "="); ok && !yield(name, url) {
				return
			}
		}
	}
}

// maskedFunctions returns the lambda setting with its passwords masked, as operators see it.
func maskedFunctions(settings raftfsm.Settings) string {
	for _, setting := range settings.List() {
		if setting.Name == "lambda" {
			return setting.Value
		}
	}
	return ""
}

func (s *service) describe(r *http.Request, selects func(lambda.Mapping) bool) MappingList {
	mappings := slices.DeleteFunc(s.mappings(), func(m lambda.Mapping) bool { return !selects(m) })
	slices.SortFunc(mappings, byName)
	list := MappingList{Mappings: make([]Mapping, len(mappings))}
	stats, err := s.statsOf(r.Context(), mappings)
	if err != nil {
		list.StatisticsError = "the leader did not respond" // err is not shown, because it may contain the leader's address
	}
	for i, m := range mappings {
		list.Mappings[i] = Mapping{
			UUID: m.UUID, Account: m.Account, Queue: m.QueueName, Function: m.Function, State: m.Status, Reason: m.Reason, Paused: m.Paused,
			BatchSize: m.BatchSize, BatchingWindowMS: m.BatchingWindow.Milliseconds(), MaximumConcurrency: m.MaximumConcurrency,
			ReportBatchItemFailures: m.ReportBatchItemFailures, Filters: len(m.Filters),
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
