package lambdaadmin

import (
	"cmp"
	"slices"
	"strings"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// failureDestinations examines a function's OnFailure destination and dead-letter queue, as enforced access treats them.
func (s *service) failureDestinations(f *function.Function, now sqs.Time) (all []invocation.FailureDestination) {
	for _, arn := range slices.Compact([]string{cmp.Or(f.EventInvoke, &function.EventInvoke{}).OnFailure, f.DeadLetterARN}) {
		if arn != "" {
			s.node.View(func(v raftfsm.View) { all = append(all, s.authorizer.Send(v, now, f, arn)) })
		}
	}
	return all
}

// destinationProblems returns at most one finding, about all of a function's destinations that would reject an event.
func (s *service) destinationProblems(f *function.Function, facts *trouble.Facts) []trouble.Problem {
	var causes strings.Builder
	for _, d := range s.failureDestinations(f, facts.Now) {
		if start := "Failed events cannot be sent to " + d.ARN + ", because "; d.Denial.Denied() && facts.AccessEnforced {
			causes.WriteString(start + d.Denial.String() + " ")
		} else if !d.Exists {
			causes.WriteString(start + "it does not exist. Create it again, or change the function. ")
		}
	}
	text := causes.String()
	if text == "" {
		return nil
	}
	return []trouble.Problem{{
		Kind: "failure-destination-unusable", Severity: trouble.Warning, Subject: functionSubject(f.Key),
		Describe: func(site trouble.Site) (string, string) {
			return text + "They are lost unless another destination or a dead-letter queue accepts them.", showFunction(f.Account, f.Name, site)
		},
	}}
}
