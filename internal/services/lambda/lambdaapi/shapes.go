package lambdaapi

import (
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/lambda"
)

const reportBatchItemFailures = "ReportBatchItemFailures"

// input is the union of the members of all request bodies. An absent member is nil.
type input struct {
	EventSourceARN                 string `json:"EventSourceArn"`
	FunctionName                   *string
	Enabled                        *bool
	BatchSize                      *int
	MaximumBatchingWindowInSeconds *int
	FunctionResponseTypes          []string
	KMSKeyARN                      *string `json:"KMSKeyArn"`
	Tags                           map[string]string
	options

	// The remaining members apply only to event sources other than SQS.
	StartingPosition *string
	AmazonManagedKafkaEventSourceConfig, BisectBatchOnFunctionError, DestinationConfig, DocumentDBEventSourceConfig,
	MaximumRecordAgeInSeconds, MaximumRetryAttempts, ParallelizationFactor, Queues, SelfManagedEventSource,
	SelfManagedKafkaEventSourceConfig, SourceAccessConfigurations, StartingPositionTimestamp, Topics, TumblingWindowInSeconds present
}

// present records only that a member is in the request and is not null.
type present bool

func (p *present) UnmarshalJSON(value []byte) error {
	*p = string(value) != "null"
	return nil
}

// options holds the nested structures that appear in both requests and responses. In an update, an empty structure
// removes the option.
type options struct {
	FilterCriteria          *filterCriteria `json:",omitempty"`
	ScalingConfig           *scalingConfig  `json:",omitempty"`
	MetricsConfig           *metricsConfig  `json:",omitempty"`
	LoggingConfig           *loggingConfig  `json:",omitempty"`
	ProvisionedPollerConfig *pollerConfig   `json:",omitempty"`
}

type (
	filterCriteria struct{ Filters []filter }
	filter         struct{ Pattern string }
	scalingConfig  struct{ MaximumConcurrency *int }
	metricsConfig  struct{ Metrics []string }
	loggingConfig  struct{ SystemLogLevel string }
	pollerConfig   struct {
		MinimumPollers, MaximumPollers *int   `json:",omitempty"`
		PollerGroupName                string `json:",omitempty"`
	}
)

// applyTo returns c overwritten with the members present in the request, except for the function name.
func (in *input) applyTo(c lambda.Config) lambda.Config {
	c.Enabled = valueOr(in.Enabled, c.Enabled)
	c.BatchSize = valueOr(in.BatchSize, c.BatchSize)
	c.KMSKeyARN = valueOr(in.KMSKeyARN, c.KMSKeyARN)
	if seconds := in.MaximumBatchingWindowInSeconds; seconds != nil {
		c.BatchingWindow = time.Duration(*seconds) * time.Second
	}
	if in.FunctionResponseTypes != nil {
		c.ReportBatchItemFailures = len(in.FunctionResponseTypes) > 0
	}
	if in.FilterCriteria != nil {
		c.Filters = nil
		for _, f := range in.FilterCriteria.Filters {
			c.Filters = append(c.Filters, f.Pattern)
		}
	}
	if in.ScalingConfig != nil {
		c.MaximumConcurrency = valueOr(in.ScalingConfig.MaximumConcurrency, 0)
	}
	if in.MetricsConfig != nil {
		c.Metrics = in.MetricsConfig.Metrics
	}
	if in.LoggingConfig != nil {
		c.SystemLogLevel = in.LoggingConfig.SystemLogLevel
	}
	if p := in.ProvisionedPollerConfig; p != nil {
		c.MinimumPollers, c.MaximumPollers, c.PollerGroupName = valueOr(p.MinimumPollers, 0), valueOr(p.MaximumPollers, 0), p.PollerGroupName
	}
	return c
}

func valueOr[T any](p *T, fallback T) T {
	if p == nil {
		return fallback
	}
	return *p
}

// nonZero returns a pointer to v, or nil if v is the zero value.
func nonZero[T comparable](v T) *T {
	if v == *new(T) {
		return nil
	}
	return &v
}

func optionsOf(c lambda.Config) (o options) {
	if len(c.Filters) > 0 {
		o.FilterCriteria = new(filterCriteria)
		for _, pattern := range c.Filters {
			o.FilterCriteria.Filters = append(o.FilterCriteria.Filters, filter{pattern})
		}
	}
	if len(c.Metrics) > 0 {
		o.MetricsConfig = &metricsConfig{c.Metrics}
	}
	o.ScalingConfig = nonZero(scalingConfig{nonZero(c.MaximumConcurrency)})
	o.LoggingConfig = nonZero(loggingConfig{c.SystemLogLevel})
	o.ProvisionedPollerConfig = nonZero(pollerConfig{nonZero(c.MinimumPollers), nonZero(c.MaximumPollers), c.PollerGroupName})
	return o
}

// configuration is the subset of AWS's EventSourceMappingConfiguration that applies to SQS.
type configuration struct {
	UUID                           string
	EventSourceMappingARN          string `json:"EventSourceMappingArn"`
	EventSourceARN                 string `json:"EventSourceArn"`
	FunctionARN                    string `json:"FunctionArn"`
	State                          lambda.Status
	StateTransitionReason          lambda.Reason
	LastModified                   float64 // seconds since the Unix epoch
	BatchSize                      int
	MaximumBatchingWindowInSeconds int
	FunctionResponseTypes          []string
	KMSKeyARN                      string `json:"KMSKeyArn,omitempty"`
	options
}

func configurationOf(scope arns.Scope, m lambda.Mapping) configuration {
	c := configuration{
		UUID: m.UUID, EventSourceMappingARN: m.ARN(scope), EventSourceARN: scope.Queue(m.Queue()), FunctionARN: m.FunctionARN(scope),
		State: m.Status, StateTransitionReason: m.Reason, LastModified: float64(m.LastModified) / 1000,
		BatchSize: m.BatchSize, MaximumBatchingWindowInSeconds: int(m.BatchingWindow / time.Second),
		FunctionResponseTypes: []string{}, KMSKeyARN: m.KMSKeyARN, options: optionsOf(m.Config),
	}
	if m.ReportBatchItemFailures {
		c.FunctionResponseTypes = []string{reportBatchItemFailures}
	}
	return c
}
