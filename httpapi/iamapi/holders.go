package iamapi

import "holdfast.internal/iam"

// holder is a user or a role, for the actions on policies and tags that both have.
type holder struct {
	name     string
	tags     []iam.Tag
	inline   []*iam.Policy
	attached []string
}

func (h holder) inlinePolicy(name string) *iam.Policy {
	for _, p := range h.inline {
		if iam.CompareNames(p.Name, name) == 0 {
			return p
		}
	}
	return nil
}

// holderKind has what differs between users and roles in those actions, which are its methods.
type holderKind struct {
	parameter       string                      // the parameter that names the holder
	find            func(*call) (holder, error) // also authorizes the action on the holder
	noSuchPolicy    iam.Reason
	checkInlineSize func(name, document string) *iam.Error

	put                    func(account, name, policy, document string) iam.Change
	remove, attach, detach func(account, name, policy string) iam.Change
	setTags                func(account, name string, set []iam.Tag, remove []string) iam.Change
}

var users = &holderKind{
	parameter: "UserName", noSuchPolicy: iam.ReasonNoSuchUserPolicy, checkInlineSize: iam.CheckInlineSize,
	find: func(c *call) (holder, error) {
		u, err := c.user()
		if err != nil {
			return holder{}, err
		}
		return holder{u.Name, u.Tags, u.Inline, u.Attached}, nil
	},
	put: func(account, name, policy, document string) iam.Change {
		return iam.PutUserPolicy{Account: account, User: name, Policy: policy, Document: document}
	},
	remove: func(account, name, policy string) iam.Change {
		return iam.DeleteUserPolicy{Account: account, User: name, Policy: policy}
	},
	attach: func(account, name, policy string) iam.Change {
		return iam.AttachPolicy{Account: account, User: name, Policy: policy}
	},
	detach: func(account, name, policy string) iam.Change {
		return iam.DetachPolicy{Account: account, User: name, Policy: policy}
	},
	setTags: func(account, name string, set []iam.Tag, remove []string) iam.Change {
		return iam.TagUser{Account: account, User: name, Set: set, Remove: remove}
	},
}

var roles = &holderKind{
	parameter: "RoleName", noSuchPolicy: iam.ReasonNoSuchRolePolicy, checkInlineSize: iam.CheckRoleInlineSize,
	find: func(c *call) (holder, error) {
		r, err := c.role()
		if err != nil {
			return holder{}, err
		}
		return holder{r.Name, r.Tags, r.Inline, r.Attached}, nil
	},
	put: func(account, name, policy, document string) iam.Change {
		return iam.PutRolePolicy{Account: account, Role: name, Policy: policy, Document: document}
	},
	remove: func(account, name, policy string) iam.Change {
		return iam.DeleteRolePolicy{Account: account, Role: name, Policy: policy}
	},
	attach: func(account, name, policy string) iam.Change {
		return iam.AttachRolePolicy{Account: account, Role: name, Policy: policy}
	},
	detach: func(account, name, policy string) iam.Change {
		return iam.DetachRolePolicy{Account: account, Role: name, Policy: policy}
	},
	setTags: func(account, name string, set []iam.Tag, remove []string) iam.Change {
		return iam.TagRole{Account: account, Role: name, Set: set, Remove: remove}
	},
}
