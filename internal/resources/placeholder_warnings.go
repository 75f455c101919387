package resources

import (
	"context"
	"slices"

	"holdfast.internal/internal/pure/target"
)

// placeholderWarnings reports the targets whose RoleArn names no role of the account, if access is enforced and the
// account has roles. A caller that may not list roles gets no warnings.
func (a *applier) placeholderWarnings(ctx context.Context, file *File) (warnings []Problem) {
	if !a.AccessEnforced {
		return nil
	}
	var roles []string
	listed := false
	check := func(r *resource, arn *string) {
		if arn == nil || *arn == "" || target.IsDefaultRole(*arn) {
			return
		}
		if !listed {
			roles, listed = a.roleARNs(ctx, file), true
		}
		if len(roles) > 0 && !slices.Contains(roles, *arn) {
			warnings = append(warnings, Problem{Line: r.line, Message: r.label + ": RoleArn " + quote(*arn) +
				" is a placeholder, because the account has no such role; no role's policies limit the deliveries"})
		}
	}
	for _, r := range file.rules {
		for _, t := range r.targets {
			check(&r.resource, t.settings.RoleArn)
		}
	}
	for _, s := range file.schedules {
		check(&s.resource, s.target.RoleArn)
	}
	return warnings
}

// roleARNs returns the roles of the account and of the file, or nil if they cannot be listed.
func (a *applier) roleARNs(ctx context.Context, file *File) []string {
	list, err := a.listIAM(ctx, "ListRoles", nil)
	if err != nil {
		return nil
	}
	for _, r := range file.roles { // a dry run has not created them
		list.RoleARNs = append(list.RoleARNs, a.Scope.Partition.IAM(a.Account, r.arnResource()))
	}
	return list.RoleARNs
}
