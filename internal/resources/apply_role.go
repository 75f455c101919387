package resources

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"strconv"

	"holdfast.internal/policy"
)

// existingRole is a role as the API describes it.
type existingRole struct {
	roleSettings
	Tags []tag `xml:"Tags>member"`
}

// applyRole replaces a role's settings and policies. Like other resources, it keeps tags that the file omits.
func (a *applier) applyRole(ctx context.Context, r *role, o *outcome) error {
	attach, err := a.policiesToAttach(r)
	if err != nil {
		return err
	}
	read := func() (*existingRole, error) {
		var found struct{ Role *existingRole }
		err := a.IAM(ctx, "GetRole", r.parameters(), &found)
		return found.Role, ignoreNoSuchEntity(err)
	}
	create := func() error {
		s := r.settings
		in := r.parameters("Path", s.Path, "Description", s.Description, "MaxSessionDuration", strconv.Itoa(s.MaxSessionDuration),
			"AssumeRolePolicyDocument", string(s.AssumeRolePolicyDocument))
		return a.IAM(ctx, "CreateRole", withTags(in, r.tags), nil)
	}
	err = reconcile(a, o, read, create, func(have *existingRole) error { return a.updateRole(ctx, r, o, have) })
	if err == nil && (!a.DryRun || !o.created) {
		err = a.applyRolePolicies(ctx, r, o, attach)
	}
	o.done = err == nil && len(o.oldGrants) == 0
	return err
}

func (a *applier) updateRole(ctx context.Context, r *role, o *outcome, have *existingRole) error {
	want := r.settings
	if have.Path != want.Path {
		return rejectionError(fmt.Sprintf("the role has the Path %s, which cannot be changed; declare that path, or delete the role", quote(have.Path)))
	}
	call := func(action string, in url.Values) func() error {
		return func() error { return a.IAM(ctx, action, in, nil) }
	}
	if from, to := unescapeDocument(string(have.AssumeRolePolicyDocument)), string(want.AssumeRolePolicyDocument); !policy.Equal(from, to) {
		update := call("UpdateAssumeRolePolicy", r.parameters("PolicyDocument", to))
		if err := a.write(o, []Difference{{"AssumeRolePolicyDocument", from, to}}, update); err != nil {
			return err
		}
	}
	attributes := func(s roleSettings) map[string]string {
		return map[string]string{"Description": s.Description, "MaxSessionDuration": strconv.Itoa(s.MaxSessionDuration)}
	}
	update := call("UpdateRole", r.parameters("Description", want.Description, "MaxSessionDuration", strconv.Itoa(want.MaxSessionDuration)))
	if err := a.write(o, differences(attributes(have.roleSettings), attributes(want)), update); err != nil {
		return err
	}
	tags := map[string]string{}
	for _, t := range have.Tags {
		tags[t.Key] = t.Value
	}
	return a.write(o, tagDifferences(tags, r.tags), call("TagRole", withTags(r.parameters(), r.tags)))
}

// parameters returns the parameters of an action on the role. pairs are further names and values.
func (r *role) parameters(pairs ...string) url.Values {
	in := url.Values{"RoleName": {r.name}}
	for i := 0; i < len(pairs); i += 2 {
		in.Set(pairs[i], pairs[i+1])
	}
	return in
}

func withTags(in url.Values, tags map[string]string) url.Values {
	for i, t := range tagList(tags) {
		member := "Tags.member." + strconv.Itoa(i+1)
		in.Set(member+".Key", t.Key)
		in.Set(member+".Value", t.Value)
	}
	return in
}

// iamList is a page of any of the lists that roles need.
type iamList struct {
	PolicyNames      []string        `xml:"PolicyNames>member"`
	AttachedPolicies []managedPolicy `xml:"AttachedPolicies>member"`
	Policies         []managedPolicy `xml:"Policies>member"`
	Marker           string
}

// listIAM returns all pages of a list as one.
func (a *applier) listIAM(ctx context.Context, action string, parameters url.Values) (all iamList, err error) {
	in := url.Values{"MaxItems": {"1000"}}
	maps.Copy(in, parameters)
	for {
		if err := a.IAM(ctx, action, in, &all); err != nil || all.Marker == "" { // decoding appends to the lists
			return all, err
		}
		in.Set("Marker", all.Marker)
		all.Marker = ""
	}
}

// unescapeDocument undoes the percent-encoding of a policy in a response.
func unescapeDocument(encoded string) string {
	text, _ := url.PathUnescape(encoded) // an empty text differs from every declared policy
	return text
}

func ignoreNoSuchEntity(err error) error { return ignoreCode(err, "NoSuchEntity") }
