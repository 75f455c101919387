package adminapi

import (
	"fmt"

	"holdfast.internal/internal/pure/share"
	"holdfast.internal/trouble"
)

// SharedLimit describes a cluster-wide resource limit, for the finding reported when an account reaches it.
type SharedLimit struct {
	Limit  share.Limit
	Kind   string // kind of the finding
	Plural string // plural noun for what the limit counts
	Remedy string // complete sentence that suggests a fix
}

// Problems returns a problem for each account that has reached the limit. The text reveals nothing about other
// accounts. Usage that belongs to no account is skipped.
func (l SharedLimit) Problems(version uint32, u share.Usage) (problems []trouble.Problem) {
	for _, account := range l.Limit.Reached(version, u) {
		if account == "" {
			continue
		}
		used := u[account]
		problems = append(problems, trouble.Problem{
			Kind: l.Kind, Severity: trouble.Warning, Subject: Account(account),
			Describe: func(trouble.Site) (string, string) {
				return fmt.Sprintf("The account cannot add %s, because the cluster has reached its limit of %d. The account has %d of them. %s",
					l.Plural, l.Limit, used, l.Remedy), ""
			},
		})
	}
	return problems
}
