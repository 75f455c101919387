package awsapi

import (
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

// PassRole returns the role of the caller's account that roleARN names, or nil if there is none. If the role exists and
// access is enforced, the caller must be allowed to pass it to the rule, schedule or function with the ARN resourceARN.
//
// The lookup is linearizable. All calls within one attempt at a request see the same roles, so an action and its Rule
// agree even if the role is created or deleted between them.
func (r *Request) PassRole(roleARN, resourceARN string) (*iam.Role, error) {
	role, err := r.findRole(roleARN)
	if role == nil || !r.Enforced() {
		return role, err
	}
	resource := policy.Resource{ARN: role.ARNIn(r.Settings.Partition), Account: role.Account, Tags: policy.Tags(role.Tags)}
	defer r.NoteEntry(r.decision.entry)
	r.NoteEntry(PassRoleKeys(resourceARN))
	if err := r.Authorize("iam:PassRole", &resource, nil); err != nil {
		return nil, err
	}
	return role, nil
}

func (r *Request) findRole(arn string) (*iam.Role, error) {
	if a, ok := arns.Parse(arn); !ok || a.Account != r.Caller.Account {
		return nil, nil
	}
	if r.decision.roles == nil {
		if err := r.server.broker.Sync(r.server.context); err != nil {
			return nil, err
		}
		r.decision.roles = r.server.broker.Identities()
	}
	return r.decision.roles.RoleByARN(arn), nil
}

// PassRoleKeys returns the condition keys of iam:PassRole for a role that is passed to a resource.
func PassRoleKeys(resourceARN string) policy.Context {
	resource, _ := arns.Parse(resourceARN)
	return policy.Context{
		{Key: "iam:PassedToService", Value: resource.Service + "." + arns.Default.Domain()},
		{Key: "iam:AssociatedResourceArn", Value: resourceARN},
	}
}
