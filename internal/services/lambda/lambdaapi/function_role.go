package lambdaapi

import (
	"strings"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/servicerole"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// maxDestination is the maximum length of the ARN of a dead-letter queue or a failure destination.
const maxDestination = 350

// Terraform's provider retries the errors in this file by AWS's wording, because it attaches a role's policies while it
// creates the function. Holdfast appends the cause.

// checkRole checks the role and the dead-letter queue of a configured function, if the request names either.
func (d *definition) checkRole(r *awsapi.Request, in *functionInput) error {
	if in.Role != nil {
		role, err := r.PassRole(d.RoleARN, d.qualifiedARN(r, ""))
		if err != nil {
			return err
		}
		denial := "the role " + d.RoleARN + " does not exist in the account " + d.Account
		if role != nil {
			denial = new(servicerole.Cache).Assume(servicerole.Assumption{
				RoleARN: d.RoleARN, SourceARN: d.qualifiedARN(r, ""), Identities: r.State.Identities(), Scope: r.Settings.ARNs(), Now: r.State.Now(),
			}).Denial
		}
		if denial != "" {
			return errInvalidParameter.With("The role defined for the function cannot be assumed by Lambda: " + denial + ".")
		}
	}
	if d.DeadLetterARN == "" || in.Role == nil && in.DeadLetterConfig == nil {
		return nil
	}
	return d.checkDestination(r, d.DeadLetterARN, "The provided execution role")
}

// checkDestination checks that the function's role can send failed events to an ARN, and that the caller is not
// denied that. subject begins a denial of the role.
func (d *definition) checkDestination(r *awsapi.Request, arn, subject string) error {
	a, ok := arns.Parse(arn)
	switch {
	case !ok || a.Service != "sqs" && a.Service != "sns" || strings.HasSuffix(a.Resource, sqs.FIFOSuffix):
		return errInvalidParameter.With("Holdfast sends failed events only to standard SQS queues and SNS topics, and not to " + arn + ".")
	case !r.IsOwnRegion(a.Region):
		return errInvalidParameter.With(r.ExplainRegion("The queue or topic " + arn + " must be in the same region as the function."))
	}
	var destination invocation.FailureDestination
	now := r.State.Now()
	r.ViewLocal(func(v raftfsm.View) { destination = new(invocation.Authorizer).Send(v, now, &d.Function, arn) })
	if r.Enforced() && destination.Denial.Denied() { // before the check of existence, which would reveal the names in other accounts
		_, action, _ := strings.Cut(destination.Action, ":")
		return errInvalidParameter.With(subject + " does not have permissions to call " + action + " on " + arn + ": " + destination.Denial.Cause + ".")
	}
	if err := r.RejectIfDenied(destination.Action, raftfsm.ResourceKey{Account: a.Account, Name: a.Resource, Topic: a.Service == "sns"}); err != nil {
		return err
	}
	if !destination.Exists {
		return errInvalidParameter.With("The destination ARN " + arn + " is invalid: it does not exist.")
	}
	return nil
}
