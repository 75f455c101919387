package lambdaapi

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	defaultBatchSize = 10 // also the maximum for a FIFO queue, or without a batching window
	maxFilters       = 10
)

var (
	kmsKeyARN       = regexp.MustCompile(`^(?:(arn:(aws[a-zA-Z-]*)?:[a-z0-9-.]+:.*)|())$`)
	pollerGroupName = regexp.MustCompile(`^(?:[a-zA-Z0-9-_]*)$`)
)

// violations collects the constraints of AWS's API model that a request fails.
type violations []string

func (v *violations) add(value any, member, constraint string) {
	*v = append(*v, fmt.Sprintf("Value '%v' at '%s' failed to satisfy constraint: Member must %s", value, member, constraint))
}

func (v *violations) required(member string, given bool) {
	if !given {
		*v = append(*v, "Value null at '"+member+"' failed to satisfy constraint: Member must not be null")
	}
}

func (v *violations) between(member string, n *int, low, high int) {
	switch {
	case n == nil:
	case *n < low:
		v.add(*n, member, fmt.Sprint("have value greater than or equal to ", low))
	case *n > high:
		v.add(*n, member, fmt.Sprint("have value less than or equal to ", high))
	}
}

func (v *violations) maxLength(member string, value any, length, limit int) bool {
	if length > limit {
		v.add(value, member, fmt.Sprint("have length less than or equal to ", limit))
	}
	return length <= limit
}

func (v *violations) text(member string, text *string, limit int, pattern *regexp.Regexp) {
	if text != nil && v.maxLength(member, *text, utf8.RuneCountInString(*text), limit) && !pattern.MatchString(*text) {
		v.add(*text, member, "satisfy regular expression pattern: "+strings.TrimSuffix(strings.TrimPrefix(pattern.String(), "^(?:"), ")$"))
	}
}

func (v *violations) oneOf(member string, value *string, allowed ...string) {
	if value != nil && !slices.Contains(allowed, *value) {
		v.add(*value, member, "satisfy enum value set: ["+strings.Join(allowed, ", ")+"]")
	}
}

// subset checks that every value is an allowed enum value, and that the list is no longer than the enum.
func (v *violations) subset(member string, values []string, allowed ...string) {
	if v.maxLength(member, values, len(values), len(allowed)) {
		for i := range values {
			v.oneOf(member, &values[i], allowed...)
		}
	}
}

func (v violations) err() error {
	if len(v) == 0 {
		return nil
	}
	return errValidation.With(words.JoinViolations(v))
}

// violations checks each member of a create or update request independently of the others.
func (in *input) violations() (v violations) {
	v.text("functionName", in.FunctionName, maxFunctionName, functionName)
	v.between("batchSize", in.BatchSize, 1, 10_000)
	v.between("maximumBatchingWindowInSeconds", in.MaximumBatchingWindowInSeconds, 0, 300)
	v.subset("functionResponseTypes", in.FunctionResponseTypes, reportBatchItemFailures)
	v.oneOf("startingPosition", in.StartingPosition, "LATEST", "AT_TIMESTAMP", "TRIM_HORIZON")
	v.text("kMSKeyArn", in.KMSKeyARN, 2048, kmsKeyARN)
	if c := in.ScalingConfig; c != nil {
		v.between("scalingConfig.maximumConcurrency", c.MaximumConcurrency, 2, 1000)
	}
	if c := in.MetricsConfig; c != nil {
		v.subset("metricsConfig.metrics", c.Metrics, "EventCount", "ErrorCount", "KafkaMetrics")
	}
	if c := in.LoggingConfig; c != nil {
		v.oneOf("loggingConfig.systemLogLevel", nonZero(c.SystemLogLevel), "DEBUG", "INFO", "WARN")
	}
	if c := in.ProvisionedPollerConfig; c != nil {
		v.between("provisionedPollerConfig.minimumPollers", c.MinimumPollers, 1, 200)
		v.between("provisionedPollerConfig.maximumPollers", c.MaximumPollers, 1, 2000)
		v.text("provisionedPollerConfig.pollerGroupName", &c.PollerGroupName, 128, pollerGroupName)
	}
	if c := in.FilterCriteria; c != nil {
		for i, f := range c.Filters[:min(len(c.Filters), maxFilters)] {
			v.maxLength(fmt.Sprintf("filterCriteria.filters.%d.member.pattern", i+1), f.Pattern, utf8.RuneCountInString(f.Pattern), 4096)
		}
	}
	return v
}

// checkAppliesToSQS rejects request members that apply only to event sources other than SQS.
func (in *input) checkAppliesToSQS() error {
	if in.StartingPosition != nil {
		return errInvalidParameter.With("StartingPosition is not valid for SQS event sources.")
	}
	for _, member := range []struct {
		name  string
		given present
	}{
		{"DestinationConfig", in.DestinationConfig},
		{"AmazonManagedKafkaEventSourceConfig", in.AmazonManagedKafkaEventSourceConfig},
		{"BisectBatchOnFunctionError", in.BisectBatchOnFunctionError},
		{"DocumentDBEventSourceConfig", in.DocumentDBEventSourceConfig},
		{"MaximumRecordAgeInSeconds", in.MaximumRecordAgeInSeconds},
		{"MaximumRetryAttempts", in.MaximumRetryAttempts},
		{"ParallelizationFactor", in.ParallelizationFactor},
		{"Queues", in.Queues},
		{"SelfManagedEventSource", in.SelfManagedEventSource},
		{"SelfManagedKafkaEventSourceConfig", in.SelfManagedKafkaEventSourceConfig},
		{"SourceAccessConfigurations", in.SourceAccessConfigurations},
		{"StartingPositionTimestamp", in.StartingPositionTimestamp},
		{"Topics", in.Topics},
		{"TumblingWindowInSeconds", in.TumblingWindowInSeconds},
	} {
		if member.given {
			return errInvalidParameter.With("Unsupported " + member.name + " parameter for given event source mapping type.")
		}
	}
	return nil
}

// CheckConfig validates a mapping's configuration without reading cluster state. The error is an *awsapi.Error.
func CheckConfig(c lambda.Config, queueName string) error {
	in := input{
		FunctionName: &c.Function, BatchSize: &c.BatchSize, MaximumBatchingWindowInSeconds: new(int(c.BatchingWindow / time.Second)),
		options: optionsOf(c),
	}
	return cmp.Or(in.violations().err(), checkBatching(c, sqs.IsFIFO(queueName)), checkFilters(c.Filters))
}

func checkBatching(c lambda.Config, fifo bool) error {
	switch {
	case fifo && c.BatchSize > defaultBatchSize:
		return errInvalidParameter.With("Batch size must not be greater than 10 for FIFO queues")
	case fifo && c.BatchingWindow > 0:
		return errInvalidParameter.With("Batching window is not supported for FIFO queues")
	case c.BatchSize > defaultBatchSize && c.BatchingWindow == 0:
		return errInvalidParameter.With("Maximum batch window in seconds must be greater than 0 if maximum batch size is greater than 10")
	}
	return nil
}

func checkFilters(patterns []string) error {
	if len(patterns) > maxFilters {
		return errInvalidParameter.With(fmt.Sprintf("An event source mapping can have at most %d filters.", maxFilters))
	}
	const invalid = "Invalid filter pattern definition. " // AWS's message ends here; Holdfast appends the cause
	for _, text := range patterns {
		pattern, err := sns.ParseEventPattern(text)
		if e, ok := errors.AsType[*sns.Error](err); ok {
			return errInvalidParameter.With(invalid + patternCause(e))
		} else if err != nil {
			return err
		}
		for _, key := range pattern.TopLevelKeys() {
			if !slices.Contains(recordKeys, key) { // AWS accepts such a key, and then deletes all messages that fail to match
				return errInvalidParameter.With(fmt.Sprintf(invalid+`An SQS record has no key %q. Put the fields of a message under "body", `+
					`as in {"body":{"type":["order"]}}. The keys of a record are %s.`, key, strings.Join(recordKeys, ", ")))
			}
		}
	}
	return nil
}

// recordKeys are the top-level keys of the records that package lambdaworker encodes.
var recordKeys = []string{
	"attributes", "awsRegion", "body", "eventSource", "eventSourceARN", "md5OfBody", "md5OfMessageAttributes",
	"messageAttributes", "messageId", "receiptHandle",
}

// patternCause returns the message for a ParseEventPattern error, without the position and prefix that SNS adds.
func patternCause(e *sns.Error) string {
	text := words.SNS(&sns.Error{Reason: e.Reason, Args: e.Args, Where: sns.Where{Document: sns.FilterPolicyAttribute}})
	return strings.TrimPrefix(text, "Invalid parameter: FilterPolicy: ")
}
