// Package target defines the targets of EventBridge rules and schedules. Package sns and the services that own the
// targets share these types. It is pure.
//
// An event bus or schedule group is an internal topic of package sns, and a target is one of its subscriptions. Package
// sns delivers, and the Owner keeps the configuration.
package target

import (
	"crypto/sha256"
	"math"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/pure/fields"
)

// Limits of a target. The maxima of the retry policy are also AWS's defaults.
const (
	MaxBodySize   = 1 << 20 // bytes of an event, before and after transformation
	MaxRetries    = 185
	MinAgeSeconds = 60
	MaxAgeSeconds = 86_400
)

// The services that own internal topics, by their fsm.Service.Name.
const (
	Events    = "events"
	Scheduler = "scheduler"
)

// TopicName returns the name of the internal topic of a service's event bus or schedule group.
// No SNS topic can have that name.
func TopicName(service, name string) string { return name + "@" + service }

// ParseTopicName is the inverse of TopicName. ok is false for the name of an SNS topic.
func ParseTopicName(topic string) (service, name string, ok bool) {
	name, service, _ = strings.Cut(topic, "@")
	return service, name, name != "" && (service == Events || service == Scheduler)
}

// ID identifies a target within its internal topic. It converts to sns.SubscriptionID.
type ID [16]byte

// NewID derives an ID from parts that identify a target, as a version 8 UUID.
func NewID(parts ...string) ID {
	joined := make([]byte, 0, 256) // on the stack
	for i, part := range parts {
		if i > 0 {
			joined = append(joined, 0)
		}
		joined = append(joined, part...)
	}
	sum := sha256.Sum256(joined)
	sum[6], sum[8] = sum[6]&0x0f|0x80, sum[8]&0x3f|0x80
	return ID(sum[:16])
}

// Kind is the type of a target's destination.
type Kind uint8

// The kinds of destinations.
const (
	Queue Kind = iota + 1
	Topic
	Function
	Bus
)

// Destination is the resource that a target's ARN names.
type Destination struct {
	Kind                  Kind // 0: the ARN names no supported resource
	Region, Account, Name string
}

// ParseDestination reads the ARN of a queue, topic, function or event bus. It does not validate the name.
func ParseDestination(arn string) Destination {
	a, ok := arns.Parse(arn)
	d := Destination{Region: a.Region, Account: a.Account, Name: a.Resource}
	switch a.Service {
	case "sqs":
		d.Kind = Queue
	case "sns":
		d.Kind = Topic
	case "lambda":
		d.Kind = Function
		d.Name, ok = strings.CutPrefix(a.Resource, "function:")
	case "events":
		d.Kind = Bus
		d.Name, ok = strings.CutPrefix(a.Resource, "event-bus/")
	}
	if !ok || d.Kind == 0 || d.Name == "" || d.Kind != Function && strings.Contains(d.Name, ":") {
		return Destination{}
	}
	return d
}

// Spec is what delivery needs to know about a target.
type Spec struct {
	ARN           string // ARN of the destination
	DeadLetterARN string // ARN of a standard queue; empty if none
	GroupID       string // MessageGroupId; empty if none
	MaxAgeSeconds int32  // MaximumEventAgeInSeconds, with the default filled in
	MaxRetries    int16  // MaximumRetryAttempts, with the default filled in
	CheckPolicy   bool   // a queue's policy must allow each delivery, as for a rule's target without RoleArn
	// RoleARN is the role that the target is bound to. It is empty if the request's RoleArn was absent or a placeholder.
	RoleARN string
	// HonorsDeny is Sender.HonorsDeny. It is set when a command is applied, so snapshots have it and commands do not.
	HonorsDeny bool
	Universal  Universal
}

// The flags of an encoded Spec. Schedules keep encoded Specs without a state version, so a flag announces the fields
// that were added later.
const (
	checkPolicyFlag = 1 << iota
	universalFlag
	roleFlag
)

// SpecFields writes or reads a Spec, without HonorsDeny.
func SpecFields(f *fields.Walk, s Spec) Spec {
	s.ARN = f.Text(s.ARN)
	s.DeadLetterARN = f.Text(s.DeadLetterARN)
	s.GroupID = f.Text(s.GroupID)
	s.MaxAgeSeconds = fields.UpTo(f, s.MaxAgeSeconds, math.MaxInt32)
	s.MaxRetries = int16(fields.UpTo(f, int(s.MaxRetries), math.MaxInt16))
	var flags byte
	if s.CheckPolicy {
		flags |= checkPolicyFlag
	}
	if s.Universal != (Universal{}) {
		flags |= universalFlag
	}
	if s.RoleARN != "" {
		flags |= roleFlag
	}
	flags = fields.UpTo(f, flags, checkPolicyFlag|universalFlag|roleFlag)
	s.CheckPolicy = flags&checkPolicyFlag != 0
	if flags&universalFlag != 0 {
		s.Universal = universalFields(f, s.Universal)
		f.Check(s.Universal != Universal{}, "empty universal target")
	}
	if flags&roleFlag != 0 {
		s.RoleARN = f.Text(s.RoleARN)
		f.Check(s.RoleARN != "", "empty role of a target")
	}
	return s
}

// Target is a subscription of an internal topic.
type Target struct {
	ID        ID
	SourceARN string // ARN of the target's rule or schedule
	Spec
}

// Fields writes or reads a Target.
func Fields(f *fields.Walk, t Target) Target {
	f.Fixed(t.ID[:])
	t.SourceARN = f.Text(t.SourceARN)
	t.Spec = SpecFields(f, t.Spec)
	return t
}
