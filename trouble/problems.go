package trouble

import (
	"slices"

	"holdfast.internal/sqs"
)

// Problem is a finding by a rule outside this package. It is listed after the built-in findings of its severity.
type Problem struct {
	Kind     string
	Severity Severity
	Subject  Subject
	Since    sqs.Time // when the problem began; if 0, the report uses the time at which it was first seen
	// Describe is called, possibly concurrently, only if the finding is selected.
	Describe func(Site) (text, command string)
}

func (r *Report) addProblem(p Problem) {
	of := rule{p.Kind, p.Severity}
	k := slices.IndexFunc(r.groups, func(g group) bool { return g.rule == of })
	if k < 0 {
		k, r.groups = len(r.groups), append(r.groups, group{rule: of})
	}
	describe := func(sh shell) (string, string) { return p.Describe(sh.Site) }
	if p.Since == 0 {
		r.seen(kind(k), p.Subject, "", describe)
		return
	}
	r.began(kind(k), p.Subject, p.Since, describe)
}
