package invocation

import (
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// FailureDestination is a queue or topic for the failed events of a function.
type FailureDestination struct {
	ARN    string
	Action string // what the function's role needs
	Exists bool
	Denial Denial
}

// Send decides whether the role of a function may send its failed events to the queue or topic with the given ARN.
func (a *Authorizer) Send(v raftfsm.View, now sqs.Time, f *function.Function, arn string) FailureDestination {
	to, scope := target.ParseDestination(arn), v.Settings().ARNs()
	resource := v.Resource(raftfsm.ResourceKey{Account: to.Account, Name: to.Name, Topic: to.Kind == target.Topic})
	d := FailureDestination{ARN: arn, Action: "sqs:SendMessage", Exists: resource.Exists}
	if to.Kind == target.Topic {
		d.Action = "sns:Publish"
	}
	assumption := servicerole.Assumption{RoleARN: f.RoleARN, SourceARN: f.ARN(scope), Identities: v.Identities(), Scope: scope, Now: now}
	if result := a.roles.Decide(assumption, resource.Parsed(), nil, d.Action); result.Denial != "" {
		d.Denial = Denial{result.Denial, "The function's role must exist, trust Lambda, and be allowed " + d.Action + " on " + arn}
	}
	return d
}
