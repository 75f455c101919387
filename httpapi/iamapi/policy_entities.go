package iamapi

import (
	"slices"
	"strings"
)

// entity is a user or role to which a policy is attached.
type entity struct{ kind, name, id string }

func listEntitiesForPolicy(c *call) error {
	page, prefix := c.readPage(), c.optional("PathPrefix", "/")
	only := ""
	if _, given := c.In.Text("EntityFilter"); given {
		only = c.oneOf("EntityFilter", "", "User", "Role", "Group", "LocalManagedPolicy", "AWSManagedPolicy")
	}
	usage := c.oneOf("PolicyUsageFilter", "PermissionsPolicy", "PermissionsPolicy", "PermissionsBoundary")
	p, err := c.policy()
	if err != nil {
		return err
	}
	var found []entity
	add := func(e entity, path string, attached []string) {
		if usage == "PermissionsPolicy" && (only == "" || only == e.kind) && strings.HasPrefix(path, prefix) && slices.Contains(attached, p.Name) {
			found = append(found, e)
		}
	}
	for _, u := range c.Identities.Users(c.Account) {
		add(entity{"User", u.Name, u.ID}, u.Path, u.Attached)
	}
	for _, r := range c.Identities.Roles(c.Account) {
		add(entity{"Role", r.Name, r.ID}, r.Path, r.Attached)
	}
	found = cut(c, page, found, func(e entity) string { return e.kind + "/" + e.name })
	for _, kind := range []string{"Group", "User", "Role"} {
		writeList(c, "Policy"+kind+"s", filter(found, func(e entity) bool { return e.kind == kind }), func(e entity) {
			c.Out.Text(kind+"Name", e.name)
			c.Out.Text(kind+"Id", e.id)
		})
	}
	return nil
}
