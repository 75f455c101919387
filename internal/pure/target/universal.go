package target

import (
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/pure/fields"
)

// UniversalVersion is the state version that introduces universal targets.
const UniversalVersion = 6

// Universal describes a schedule's universal target, whose Input is a SendMessage or Publish request. Spec.ARN is the
// queue or topic that the request names, and each payload is a whole message, encoded by sns.AppendMessage.
type Universal struct {
	Set                bool // false for any other target
	HasDeduplicationID bool
	HasDelay           bool
	DelaySeconds       uint16
}

func universalFields(f *fields.Walk, u Universal) Universal {
	return Universal{f.Bool(u.Set), f.Bool(u.HasDeduplicationID), f.Bool(u.HasDelay), fields.UpTo(f, u.DelaySeconds, 1<<16-1)}
}

// The resources in the ARNs of the supported universal targets.
const (
	SendMessage = "aws-sdk:sqs:sendMessage"
	Publish     = "aws-sdk:sns:publish"
)

// RequestedARN returns the target's ARN as the client specified it.
func (s Spec) RequestedARN() string {
	if !s.Universal.Set {
		return s.ARN
	}
	operation := SendMessage
	if ParseDestination(s.ARN).Kind == Topic {
		operation = Publish
	}
	return "arn:" + arns.PartitionOf(s.ARN).String() + ":" + Scheduler + ":::" + operation
}
