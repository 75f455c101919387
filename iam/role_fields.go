package iam

import "holdfast.internal/pure/fields"

func roleFields(f *fields.Walk, r Role) Role {
	r.Account = f.Text(r.Account)
	r.Name = f.Text(r.Name)
	r.Path = f.Text(r.Path)
	r.ID = f.Text(r.ID)
	r.Created = fields.Time(f, r.Created)
	r.Description = f.Text(r.Description)
	r.MaxSessionSeconds = f.Int(r.MaxSessionSeconds)
	r.Trust = f.Text(r.Trust)
	r.Tags = fields.Ascending(f, r.Tags, compareRows, fields.Tag)
	r.Inline = fields.Ascending(f, r.Inline, compareRows, shared(policyFields))
	r.Attached = fields.Ascending(f, r.Attached, CompareNames, (*fields.Walk).Text)
	r.SessionKey = fields.Optional(f, r.SessionKey, keyFields)
	r.Revision = f.U64(r.Revision)
	return r
}

func (c CreateRole) walk(f *fields.Walk) Change {
	return CreateRole{
		f.Text(c.Account), f.Text(c.Role), f.Text(c.Path), f.Text(c.Description), f.Int(c.MaxSessionSeconds), f.Text(c.Trust),
		fields.Slice(f, c.Tags, fields.Tag),
	}
}

func (c UpdateRole) walk(f *fields.Walk) Change {
	return UpdateRole{
		f.Text(c.Account), f.Text(c.Role), fields.Optional(f, c.Description, (*fields.Walk).Text),
		fields.Optional(f, c.Trust, (*fields.Walk).Text), fields.Optional(f, c.MaxSessionSeconds, (*fields.Walk).Int),
	}
}

func (c TagRole) walk(f *fields.Walk) Change {
	return TagRole{f.Text(c.Account), f.Text(c.Role), fields.Slice(f, c.Set, fields.Tag), fields.Slice(f, c.Remove, (*fields.Walk).Text)}
}

func (c DeleteRole) walk(f *fields.Walk) Change {
	return DeleteRole{f.Text(c.Account), f.Text(c.Role)}
}

func (c AttachRolePolicy) walk(f *fields.Walk) Change {
	return AttachRolePolicy{f.Text(c.Account), f.Text(c.Role), f.Text(c.Policy)}
}

func (c DetachRolePolicy) walk(f *fields.Walk) Change {
	return DetachRolePolicy{f.Text(c.Account), f.Text(c.Role), f.Text(c.Policy)}
}

func (c PutRolePolicy) walk(f *fields.Walk) Change {
	return PutRolePolicy{f.Text(c.Account), f.Text(c.Role), f.Text(c.Policy), f.Text(c.Document)}
}

func (c DeleteRolePolicy) walk(f *fields.Walk) Change {
	return DeleteRolePolicy{f.Text(c.Account), f.Text(c.Role), f.Text(c.Policy)}
}

func (c RequireRole) walk(f *fields.Walk) Change {
	return RequireRole{f.Text(c.Account), f.Text(c.Role), f.Text(c.ID), fields.Slice(f, c.Tags, fields.Tag), f.U64(c.Revision)}
}

func (c AddSessionKey) walk(f *fields.Walk) Change {
	return AddSessionKey{f.Text(c.Account), f.Text(c.Role), f.Text(c.RoleID), secretFields(f, c.Secret)}
}

func (c RevokeSessions) walk(f *fields.Walk) Change {
	return RevokeSessions{f.Text(c.Account), f.Text(c.Role)}
}
