// Package cloudwatch is the replicated state of CloudWatch: alarms and their history. It is pure,
// and holds no datapoints.
//
// The leader evaluates alarms outside apply, and proposes a Transition with the text of its reason
// and notification. Apply changes the state and publishes the notification in the same log entry, so
// a failover neither repeats nor loses one. The same holds for the events that alarms put on the default bus.
// Package cloudwatchapi validates a configuration before proposing it.
package cloudwatch

import (
	"bytes"
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/policy"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

const (
	// MaxAlarms is the number of alarms that an account can have. It is a share.Limit.
	MaxAlarms = 1000
	// MaxTags is the number of tags that an alarm can have.
	MaxTags = 50
	// MaxActions is the number of actions that an alarm can have for each state.
	MaxActions = 5
	// MaxConfigSize is the limit on Config.Size, in bytes.
	MaxConfigSize = 32 << 10
)

// Key identifies an alarm.
type Key struct{ Account, Name string }

// ARN returns the ARN of the alarm.
func (k Key) ARN(scope arns.Scope) string {
	return "arn:" + scope.Partition.String() + ":cloudwatch:" + scope.Region + ":" + k.Account + ":alarm:" + k.Name
}

// ResourceID names the alarm for authorization.
func (k Key) ResourceID() fsm.ResourceID {
	return fsm.ResourceID{Type: resourceType, Account: k.Account, Name: k.Name}
}

func (k Key) compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Account, other.Account), cmp.Compare(k.Name, other.Name))
}

// StateValue is the state of an alarm.
type StateValue string

// The states of an alarm.
const (
	StateOK               StateValue = "OK"
	StateAlarm            StateValue = "ALARM"
	StateInsufficientData StateValue = "INSUFFICIENT_DATA"
)

// Comparison is the operator with which a datapoint breaches the threshold.
type Comparison string

// The comparison operators.
const (
	GreaterThanOrEqual Comparison = "GreaterThanOrEqualToThreshold"
	GreaterThan        Comparison = "GreaterThanThreshold"
	LessThan           Comparison = "LessThanThreshold"
	LessThanOrEqual    Comparison = "LessThanOrEqualToThreshold"
)

// MissingData is how an alarm treats missing datapoints. The zero value acts as TreatAsMissing.
type MissingData string

// The treatments of missing datapoints.
const (
	TreatAsMissing      MissingData = "missing"
	TreatAsIgnore       MissingData = "ignore"
	TreatAsBreaching    MissingData = "breaching"
	TreatAsNotBreaching MissingData = "notBreaching"
)

// Config is the configuration of an alarm, as it was sent. An optional member that was not sent is zero.
type Config struct {
	Description    string
	ActionsEnabled bool
	// The actions are ARNs of topics in the alarm's account and region.
	OKActions, AlarmActions, InsufficientDataActions []string

	// An alarm watches either Stat or the single query in Metrics that has ReturnData set.
	Stat    metricdata.MetricStat
	Metrics []metricdata.Query

	EvaluationPeriods int
	DatapointsToAlarm int
	Threshold         float64
	Comparison        Comparison
	TreatMissingData  MissingData
}

// Actions returns the actions that run when the alarm enters a state.
func (c *Config) Actions(state StateValue) []string {
	switch state {
	case StateOK:
		return c.OKActions
	case StateAlarm:
		return c.AlarmActions
	}
	return c.InsufficientDataActions
}

// AllActions returns the actions of all states.
func (c *Config) AllActions() []string {
	return slices.Concat(c.OKActions, c.AlarmActions, c.InsufficientDataActions)
}

// Queries returns what the alarm watches, in the form of Metrics.
func (c *Config) Queries() []metricdata.Query {
	if len(c.Metrics) > 0 {
		return c.Metrics
	}
	return []metricdata.Query{{ID: "m1", MetricStat: new(c.Stat), ReturnData: true}}
}

// Size returns the number of bytes of the encoded configuration.
func (c *Config) Size() int { return len(c.encode()) }

func (c *Config) equal(other *Config) bool { return bytes.Equal(c.encode(), other.encode()) }

func (c *Config) encode() []byte {
	var f fields.Walk
	configFields(&f, *c)
	return f.Data
}

// Status is a state and the reason for it.
type Status struct {
	Value      StateValue
	Reason     string
	ReasonData string // JSON, or empty
}

func (s Status) size() int { return len(s.Reason) + len(s.ReasonData) }

// Alarm is a metric alarm. It is immutable: a change replaces it, so readers and snapshots can share it.
type Alarm struct {
	Key
	Config
	Tags   []policy.Tag // sorted by key
	Status Status

	// Revision changes whenever Config or Status does. Revisions are unique across all alarms, so they also distinguish
	// an alarm from a deleted alarm of the same name.
	Revision      uint64
	ConfigUpdated clustertime.Time
	StateUpdated  clustertime.Time
	WindowEnd     clustertime.Time // end of the evaluation window of the last transition caused by an evaluation, or 0
	HonorsDeny    bool             // see target.Sender
}

// Sender returns the alarm's identity for evaluating the policies of its topics.
func (a *Alarm) Sender(scope arns.Scope) target.Sender {
	return target.Sender{ARN: a.ARN(scope), HonorsDeny: a.HonorsDeny}
}
