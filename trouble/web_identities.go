package trouble

import (
	"strings"

	"holdfast.internal/iam"
)

// examineWebIdentityTrust reports the roles that every token of a registered OIDC provider can assume.
func (r *Report) examineWebIdentityTrust(state *iam.State, account string) {
	if len(state.OIDCProviders(account)) == 0 {
		return
	}
	for _, role := range state.Roles(account) {
		for _, arn := range r.reviewOf(storedPolicy{of: trustPolicy, text: role.Trust}).anySubject {
			name, own := strings.CutPrefix(arn, r.facts.Partition.IAM(account, "oidc-provider/"))
			if !own || state.OIDCProvider(account, name) == nil {
				continue
			}
			r.seen(trustsAnySubject, Subject{PolicySubject, account, "role/" + role.Name}, "", func(sh shell) (string, string) {
				return "The role's trust policy admits every subject of the OIDC provider " + name + ", such as any pod of a cluster or any " +
					"repository of a CI service. Add a condition on " + name + ":sub.", sh.on("role", "show", role.Name)
			})
			break
		}
	}
}
