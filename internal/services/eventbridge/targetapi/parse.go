// Package targetapi validates and authorizes the targets of EventBridge rules and schedules.
package targetapi

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Spec is a target as specified in a request. An absent member is empty or nil.
type Spec struct {
	ARN, DeadLetterARN, GroupID string
	MaxRetries, MaxAgeSeconds   *int
	Universal                   target.Universal // if set, ARN is the destination that the target's Input names
}

var (
	functionName = regexp.MustCompile(`^[\w.-]{1,64}(:(\$LATEST(\.PUBLISHED)?|[\w-]{1,128}))?$`)
	busName      = regexp.MustCompile(`^[\w.-]{1,256}$`)
)

const (
	supportedTargets = "Target a queue, a standard topic, a function or an event bus."
	malformedARN     = "Parameter %s is not valid. Reason: Provided Arn is not in correct format."
)

func invalid(format string, args ...any) error {
	return &awsapi.Error{Code: "ValidationException", Status: http.StatusBadRequest, Message: fmt.Sprintf(format, args...)}
}

// Unsupported returns the error for a feature that is out of scope. The hint may be empty.
func Unsupported(name, hint string) error {
	return invalid("%s", strings.TrimSpace(name+" is not supported by Holdfast. "+hint))
}

// Parse validates a target of a rule or schedule in account, without reading cluster state, and fills in the default
// retry policy. The error is an *awsapi.Error.
func Parse(s Spec, scope arns.Scope, account string) (target.Spec, error) {
	d, err := parseDestination(s.ARN, scope, account)
	retries, retriesErr := limit("MaximumRetryAttempts", s.MaxRetries, 0, target.MaxRetries)
	age, ageErr := limit("MaximumEventAgeInSeconds", s.MaxAgeSeconds, target.MinAgeSeconds, target.MaxAgeSeconds)
	if err := cmp.Or(err, checkGroupID(s, d), checkDeadLetterQueue(s.DeadLetterARN, scope, account), retriesErr, ageErr); err != nil {
		return target.Spec{}, err
	}
	return target.Spec{
		ARN: s.ARN, DeadLetterARN: s.DeadLetterARN, GroupID: s.GroupID, MaxRetries: int16(retries), MaxAgeSeconds: int32(age), Universal: s.Universal,
	}, nil
}

func parseDestination(arn string, scope arns.Scope, account string) (target.Destination, error) {
	a, isARN := arns.Parse(arn)
	d := target.ParseDestination(arn)
	switch {
	case isARN && a.Service == "scheduler" && strings.HasPrefix(a.Resource, "aws-sdk:"):
		return d, Unsupported("The universal target "+a.Resource, "Only schedules can have one: "+target.SendMessage+" or "+target.Publish+".")
	case isARN && a.Service == "events" && strings.HasPrefix(a.Resource, "api-destination/"):
		return d, Unsupported("An API destination", "Target a topic with an HTTP subscription.")
	case isARN && awsapi.IsLabel(a.Service) && !slices.Contains([]string{"sqs", "sns", "lambda", "events"}, a.Service):
		return d, Unsupported("A target of the service "+a.Service, supportedTargets)
	case !isARN:
		return d, invalid(malformedARN+" Expected an ARN such as %s.", arn, scope.Queue(arns.Key{Account: account, Name: "QUEUE"}))
	case !awsapi.IsLabel(a.Partition) || !awsapi.IsLabel(a.Region) || !arns.IsAccountID(a.Account) || !hasValidName(d):
		return d, invalid(malformedARN, arn)
	case d.Region != scope.Region:
		return d, Unsupported("A target in another region", "The cluster's region is "+scope.Region+".")
	case d.Account != account:
		return d, Unsupported("A target in another account", "Target a topic that the other account subscribes to.")
	}
	return d, nil
}

func hasValidName(d target.Destination) bool {
	switch d.Kind {
	case target.Queue:
		return sqs.ValidQueueName(d.Name)
	case target.Topic:
		return sns.ValidateTopicName(d.Name, sns.IsFIFO(d.Name)) == nil
	case target.Function:
		return functionName.MatchString(d.Name)
	case target.Bus:
		return busName.MatchString(d.Name)
	}
	return false
}

func checkGroupID(s Spec, d target.Destination) error {
	switch id := s.GroupID; {
	case s.Universal.Set && id != "":
		return invalid("SqsParameters is not valid for a universal target. Put MessageGroupId into Target.Input.")
	case s.Universal.Set:
	case d.Kind == target.Topic && sns.IsFIFO(d.Name):
		return Unsupported("A FIFO topic as a target", supportedTargets+" A schedule can use the universal target "+target.Publish+".")
	case id == "" && d.Kind == target.Queue && sqs.IsFIFO(d.Name):
		return invalid("A FIFO queue as a target requires SqsParameters.MessageGroupId.")
	case id != "" && d.Kind != target.Queue:
		return invalid("SqsParameters is valid only for a target that is a queue.")
	case id != "" && !sqs.ValidID(id):
		return invalid("MessageGroupId can have at most 128 characters, which must be ASCII letters, digits or punctuation.")
	}
	return nil
}

func checkDeadLetterQueue(arn string, scope arns.Scope, account string) error {
	switch d := target.ParseDestination(arn); {
	case arn == "":
	case d.Kind != target.Queue || !hasValidName(d) || sqs.IsFIFO(d.Name) || !awsapi.IsLabel(string(arns.PartitionOf(arn))):
		return invalid("DeadLetterConfig.Arn must be the ARN of a standard queue.")
	case d.Region != scope.Region:
		return Unsupported("A dead-letter queue in another region", "The cluster's region is "+scope.Region+".")
	case d.Account != account:
		return Unsupported("A dead-letter queue in another account", "")
	}
	return nil
}

// limit range-checks a RetryPolicy member and returns its value. An absent member defaults to high.
func limit(member string, given *int, low, high int) (int, error) {
	switch {
	case given == nil:
		return high, nil
	case *given < low || *given > high:
		return 0, invalid("RetryPolicy.%s must be between %d and %d.", member, low, high)
	}
	return *given, nil
}
