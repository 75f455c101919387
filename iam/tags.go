package iam

import (
	"cmp"
	"slices"
)

// Tag labels a user, a role or a policy. Its key is case-insensitive.
type Tag struct{ Key, Value string }

func (t Tag) key() rowKey { return rowKey{name: t.Key} }

// TagUser removes the user's tags whose keys are in Remove, and then adds or replaces the tags in Set.
type TagUser struct {
	Account, User string
	Set           []Tag
	Remove        []string
}

func (c TagUser) apply(d *draft) *Error {
	u, err := d.editUser(c.Account, c.User)
	if err != nil {
		return err
	}
	u.Tags, err = retag(u.Tags, c.Set, c.Remove)
	return err
}

// TagPolicy removes and sets the tags of a managed policy, as TagUser does for a user.
type TagPolicy struct {
	Account, Policy string
	Set             []Tag
	Remove          []string
}

func (c TagPolicy) apply(d *draft) *Error {
	p, err := d.editPolicy(c.Account, c.Policy)
	if err != nil {
		return err
	}
	p.Tags, err = retag(p.Tags, c.Set, c.Remove)
	return err
}

// TagRole removes and sets the tags of a role, as TagUser does for a user.
type TagRole struct {
	Account, Role string
	Set           []Tag
	Remove        []string
}

func (c TagRole) apply(d *draft) *Error {
	r, err := d.editRole(c.Account, c.Role)
	if err != nil {
		return err
	}
	r.Tags, err = retag(r.Tags, c.Set, c.Remove)
	return err
}

// CheckTags returns an error if tags is not a valid tag set for a user or policy.
func CheckTags(tags []Tag) *Error {
	_, err := retag(nil, tags, nil)
	return err
}

// retag returns a copy of tags with the keys in remove deleted and the tags in set added or replaced.
func retag(tags table[Tag], set []Tag, remove []string) ([]Tag, *Error) {
	tags = slices.Clone(tags)
	for _, key := range remove {
		tags = tags.remove(rowKey{name: key})
	}
	for i, t := range set {
		if err := cmp.Or(checkLength("tag key", t.Key, 1, maxTagKey), checkLength("tag value", t.Value, 0, maxTagValue)); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(set[:i], func(before Tag) bool { return compareRows(before, t) == 0 }) {
			return nil, refuse(InvalidInput, ReasonRepeatedTag)
		}
		if tags = tags.put(t); len(tags) > maxTags {
			return nil, overQuota("TagsPerEntity", maxTags)
		}
	}
	return tags, nil
}
