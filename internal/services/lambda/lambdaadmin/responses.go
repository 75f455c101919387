package lambdaadmin

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/services/lambda"
)

// FunctionList is the response of GET /functions.
type FunctionList struct {
	Functions []Function `json:"functions"`
	Patterns  []Pattern  `json:"patterns,omitempty"`
	MappingList
}

// Function is a function that was created, or that is only an exact entry of the lambda setting.
type Function struct {
	Name        string `json:"name"`
	Account     string `json:"account,omitempty"` // omitted for the cluster's own account
	URL         string `json:"url,omitempty"`     // shown only to the operator, with the password masked
	TimeoutMS   int64  `json:"timeout_ms"`        // timeout of an invocation by a mapping
	Concurrency int    `json:"concurrency"`
	Entry       string `json:"entry,omitempty"`     // the entry of the lambda setting that serves it; omitted if it has no URL
	Created     bool   `json:"created,omitempty"`   // CreateFunction has defined it
	Throttled   bool   `json:"throttled,omitempty"` // its reserved concurrency is zero, so deliveries wait
}

// Status says for display what the function is, or why nothing invokes it.
func (f Function) Status() string {
	switch {
	case !f.Created:
		return "URL only"
	case f.Entry == "":
		return "unbound"
	case f.Throttled:
		return "throttled (reserved concurrency is 0)"
	}
	return "created"
}

// Pattern is an entry of the lambda setting that serves created functions without their own entry.
type Pattern struct {
	Entry string `json:"entry"`         // * or ACCOUNT/*
	URL   string `json:"url,omitempty"` // shown only to the operator, with the password masked
}

// FunctionDetails is the response of GET /functions/{account}/{name}.
type FunctionDetails struct {
	Function
	ARN string `json:"arn"`

	// The latest failed invocation by a topic, rule or schedule, and the ARN of that source.
	LastFailure       *Failure `json:"last_failure,omitempty"`
	LastFailureSource string   `json:"last_failure_source,omitempty"`

	// The definition of a created function. Function has the limits that apply.
	RoleARN              string `json:"role_arn,omitempty"`
	Policy               string `json:"policy,omitempty"`
	ConfiguredTimeoutMS  int64  `json:"configured_timeout_ms,omitempty"`
	ReservedConcurrency  *int   `json:"reserved_concurrency,omitempty"`
	OnFailureARN         string `json:"on_failure_arn,omitempty"`
	DeadLetterARN        string `json:"dead_letter_arn,omitempty"`
	MaximumRetryAttempts *int   `json:"maximum_retry_attempts,omitempty"`
	MaximumEventAgeMS    int64  `json:"maximum_event_age_ms,omitempty"`
}

// Retries returns how often an event is retried after a handler error.
func (f *FunctionDetails) Retries() int {
	const byDefault = 2
	return *cmp.Or(f.MaximumRetryAttempts, new(byDefault))
}

// FunctionEnvironment is the response of GET /functions/{account}/{name}/environment.
type FunctionEnvironment struct {
	Variables map[string]string `json:"variables"`
}

// MappingList is the response of GET /queues/{account}/{name}/mappings.
type MappingList struct {
	Mappings []Mapping `json:"mappings"`
	// StatisticsError is set if the mappings lack statistics because the leader did not respond.
	StatisticsError string `json:"statistics_error,omitempty"`
}

// Mapping is an event source mapping.
type Mapping struct {
	UUID     string        `json:"uuid"`
	Account  string        `json:"account"`
	Queue    string        `json:"queue"`
	Function string        `json:"function"`
	Invokes  FunctionRef   `json:"invokes"`
	State    lambda.Status `json:"state"`
	Reason   lambda.Reason `json:"state_transition_reason"`
	Paused   bool          `json:"paused"` // paused by a restore from backup

	BatchSize               int   `json:"batch_size"`
	BatchingWindowMS        int64 `json:"batching_window_ms"`
	MaximumConcurrency      int   `json:"maximum_concurrency,omitempty"`
	ReportBatchItemFailures bool  `json:"report_batch_item_failures"`
	Filters                 int   `json:"filters"`

	Statistics *Statistics `json:"statistics"`
}

// FunctionRef has the account and name under which a FunctionList lists a function, or would if it existed.
type FunctionRef struct {
	Account string `json:"account,omitempty"` // omitted for the cluster's own account
	Name    string `json:"name"`              // without a qualifier that falls back to the function's URL
}

// Statistics are a mapping's statistics on the current leader, counted since the leader's process started.
type Statistics struct {
	RunningCalls     int `json:"running_calls"`
	ConcurrencyLimit int `json:"concurrency_limit"` // current limit; 0 while the mapping is not polled

	// Message counts.
	Polled   uint64 `json:"polled"`
	Filtered uint64 `json:"filtered"`
	Invoked  uint64 `json:"invoked"`
	Failed   uint64 `json:"failed"`
	Deleted  uint64 `json:"deleted"`

	Stall       string   `json:"stall,omitempty"` // no-url, no-queue, denied, throttled or unreachable
	LastFailure *Failure `json:"last_failure"`
}

// Failure describes an error in invoking the function or in handling the messages of a batch.
type Failure struct {
	AtMS   int64  `json:"at_ms"`
	Kind   string `json:"kind"`
	Detail string `json:"detail"`
}

// Condition returns the mapping's state for display, with the reason why the mapping is not working, if any.
func (m Mapping) Condition() string {
	switch state := string(m.State); {
	case m.Paused:
		return state + " (paused by a restore)"
	case m.Reason == lambda.AccessEnforced:
		return state + " (access is enforced)"
	case m.Statistics != nil && m.Statistics.Stall != "":
		return state + " (stalled: " + m.Statistics.Stall + ")"
	default:
		return state
	}
}

func (f Failure) String() string { return strings.TrimSuffix(f.Kind+": "+f.Detail, ": ") }
