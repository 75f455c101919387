package resources

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/eventbridge/events"
)

// defaultRole is a placeholder for targets that name no role. A schedule must have one, and a rule's target that has
// one needs no Allow in the policy of its queue or function.
const defaultRole = "role/holdfast-resources"

// destination is where a rule, a schedule or a function delivers, unless the file gives ARNs.
type destination struct {
	kind, name string // kind is a key of arnOf, such as "queue"; name is the resource's name
	deadLetter string // the name of a declared queue
	role       *role  // a declared role, or nil
	needsRole  bool   // RoleArn defaults to defaultRole
}

// arnOf maps each key that can replace a target's Arn to the function that builds the ARN from a name.
var arnOf = map[string]func(arns.Scope, arns.Key) string{
	"queue":    arns.Scope.Queue,
	"topic":    arns.Scope.Topic,
	"bus":      func(s arns.Scope, k arns.Key) string { return events.BusKey{Account: k.Account, Name: k.Name}.ARN(s) },
	"function": arns.Scope.Function,
}

// arn returns the ARN that the destination has in an account, or "" if the file names none.
func (d destination) arn(scope arns.Scope, account string) string {
	if d.kind == "" {
		return ""
	}
	return arnOf[d.kind](scope, arns.Key{Account: account, Name: d.name})
}

// targetSettings are the members that the targets of rules and schedules have in common.
//
//nolint:revive // the keys in the file and in the API
type targetSettings struct {
	Arn              string
	RoleArn          *string                         `json:",omitzero"`
	Input            document                        `json:",omitzero"`
	SqsParameters    struct{ MessageGroupId string } `json:",omitzero"`
	DeadLetterConfig struct{ Arn string }            `json:",omitzero"`
	RetryPolicy      retryPolicy                     `json:",omitzero"`
}

type retryPolicy struct {
	MaximumRetryAttempts     *int `json:",omitzero"`
	MaximumEventAgeInSeconds *int `json:",omitzero"`
}

// resolve returns the settings with the ARNs that a destination has in an account.
func (s targetSettings) resolve(d destination, scope arns.Scope, account string) targetSettings {
	s.Arn = cmp.Or(d.arn(scope, account), s.Arn)
	if d.deadLetter != "" {
		s.DeadLetterConfig.Arn = scope.Queue(arns.Key{Account: account, Name: d.deadLetter})
	}
	switch {
	case d.role != nil:
		s.RoleArn = new(scope.Partition.IAM(account, d.role.arnResource()))
	case s.RoleArn == nil && d.needsRole:
		s.RoleArn = new(scope.Partition.IAM(account, defaultRole))
	case s.RoleArn != nil && *s.RoleArn == "":
		s.RoleArn = nil
	}
	return s
}

// relocate gives the ARNs the placeholder region and account, because validation does not know the cluster's.
func (s *targetSettings) relocate() {
	for _, arn := range []*string{&s.Arn, &s.DeadLetterConfig.Arn} {
		if a, ok := arns.Parse(*arn); ok && a.Region != "" && arns.IsAccountID(a.Account) {
			*arn = strings.Join([]string{"arn", a.Partition, a.Service, anyRegion, anyAccount, a.Resource}, ":")
		}
	}
}

// requireDestination rejects a target that refers to a rejected resource.
func (a *applier) requireDestination(d destination) error {
	declared := map[string]map[string]*outcome{"queue": a.queues, "topic": a.topics, "bus": a.buses, "function": a.functions}
	return cmp.Or(requireApplied(declared[d.kind][d.name], d.kind, d.name), requireApplied(a.queues[d.deadLetter], "queue", d.deadLetter),
		a.requireRole(d.role))
}

// requireRole returns a rejection if a declared role, which may be nil, was rejected.
func (a *applier) requireRole(r *role) error {
	if r == nil {
		return nil
	}
	return requireApplied(a.roles[r.name], "role", r.name)
}
