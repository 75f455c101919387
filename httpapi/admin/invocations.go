package admin

import (
	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

// invocationProblem returns why the function of a subscription or target is not invoked, or "".
func (s *server) invocationProblem(key sns.SubscriptionKey, p sns.Protocol, endpoint string) (problem string) {
	viewer, ok := s.Node.(stateViewer)
	if !ok || p != sns.Lambda {
		return ""
	}
	now := s.Node.Now()
	viewer.View(func(v raftfsm.View) {
		d := invocation.DirectoryOf(v)
		from, ok := v.Topics().Invoker(d.Settings.ARNs(), key)
		if !ok {
			return
		}
		f := d.Find(from, endpoint)
		switch denial := s.invocations.Invoke(v, now, from, &f); {
		case d.Enforced() && denial.Denied():
			problem = denial.String()
		case !f.HasURL():
			problem = "the function has no URL"
		case f.Throttled():
			problem = "the function's reserved concurrency is 0"
		}
	})
	return problem
}
