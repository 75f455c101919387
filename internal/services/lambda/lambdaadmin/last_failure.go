package lambdaadmin

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/trouble"
)

func (s *service) failedInvocations() (all []sns.FailedInvocation) {
	s.node.View(func(v raftfsm.View) { all = v.Topics().FailedInvocations() })
	return all
}

// lastFailure returns the latest failed invocation of f by a topic, rule or schedule that the caller may read, and the
// ARN of that source. The failure is nil if there is none.
func (s *service) lastFailure(r *http.Request, d *invocation.Directory, f *invocation.Function) (*Failure, string) {
	all := slices.DeleteFunc(s.failedInvocations(), func(failed sns.FailedInvocation) bool {
		to := target.ParseDestination(failed.Function)
		invoked := d.Named(to.Account, to.Name)
		return d.Owner(&invoked) != d.Owner(f) || invoked.Name != f.Name && invoked.Key().Name != f.Name
	})
	slices.SortFunc(all, func(a, b sns.FailedInvocation) int { return cmp.Compare(b.At, a.At) })
	for _, failed := range all {
		var from target.Invoker
		s.node.View(func(v raftfsm.View) { from, _ = v.Topics().Invoker(d.Settings.ARNs(), failed.Subscription) })
		source := trouble.SubjectOfTopic(failed.Subscription.Topic)
		detailReaders := adminapi.Rule{Target: adminapi.Fixed(source), Actions: []string{adminapi.ActionRead, "sns:Subscribe"}}
		if source.Type != trouble.TopicSubject {
			source = trouble.SubjectOfSource(from.SourceARN)
			detailReaders = adminapi.EventReaders(source)
		}
		if from.SourceARN == "" || !s.port.Allows(r, adminapi.Readers(adminapi.Fixed(source))) {
			continue
		}
		last := &Failure{AtMS: int64(failed.At), Kind: "no response", Detail: failed.Detail}
		if failed.Status != 0 {
			last.Kind = "status " + strconv.Itoa(int(failed.Status))
		}
		if last.Detail != "" && !s.port.Allows(r, detailReaders) { // a function's error can quote the message
			last.Detail = "(details require the " + detailReaders.Actions[1] + " permission)"
		}
		return last, from.SourceARN
	}
	return nil, ""
}
