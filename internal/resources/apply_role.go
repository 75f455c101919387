package resources

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/words"
	"holdfast.internal/policy"
)

// existingRole is a role as the API describes it.
type existingRole struct {
	roleSettings
	Tags []tag `xml:"Tags>member"`
}

// applyRole replaces a role's settings and policies in one atomic request, so that the role is never a mixture of its
// old and new declarations. Only old grants go later; see removeOldGrants. Like other resources, it keeps tags that the
// file omits.
func (a *applier) applyRole(ctx context.Context, r *role, o *outcome) error {
	if err := r.validate(a.inlinePolicies(r)); err != nil { // the file was checked without the grants
		return rejectionError("the role cannot hold a policy for each mapping and failure destination of its functions; " +
			"give them a declared role whose own policy covers the queues with a wildcard. " + words.IAM(err))
	}
	attach, err := a.policiesToAttach(r)
	if err != nil {
		return err
	}
	read := func() (*existingRole, error) {
		var found struct{ Role *existingRole }
		err := a.IAM(ctx, "GetRole", r.parameters(), &found)
		return found.Role, ignoreNoSuchEntity(err)
	}
	declare := func(inline map[string]string) error {
		return a.IAM(ctx, "DeclareRole", r.declaration(inline, attach), nil)
	}
	create := func() error { return declare(a.inlinePolicies(r)) }
	err = reconcile(a, o, read, create, func(have *existingRole) error {
		if have.Path != r.settings.Path {
			return rejectionError(fmt.Sprintf("the role has the Path %s, which cannot be changed; declare that path, or delete the role", quote(have.Path)))
		}
		inline, err := a.inlineDifferences(ctx, r)
		if err != nil {
			return err
		}
		attached, err := a.attachmentDifferences(ctx, r, attach)
		if err != nil {
			return err
		}
		update := func(keeps func(grant string) bool) error {
			policies := a.inlinePolicies(r)
			others, old := keepOldGrants(inline, policies, keeps)
			err := a.write(o, slices.Concat(r.settingDifferences(have), others, attached), func() error { return declare(policies) })
			if err == nil {
				o.oldGrants = old
			}
			return err
		}
		inUse := r.mayServeFunctions(have)
		if err := update(func(string) bool { return inUse }); errorCode(err) != "LimitExceeded" {
			return err
		}
		// Without a grant, messages wait in their queue, but failed events are lost.
		return update(func(grant string) bool { return inUse && !strings.HasPrefix(grant, grantPrefix+consumeVerb) })
	})
	o.done = err == nil && len(o.oldGrants) == 0
	return err
}

func (r *role) settingDifferences(have *existingRole) (found []Difference) {
	if from, to := unescapeDocument(string(have.AssumeRolePolicyDocument)), string(r.settings.AssumeRolePolicyDocument); !policy.Equal(from, to) {
		found = []Difference{{"AssumeRolePolicyDocument", from, to}}
	}
	attributes := func(s roleSettings) map[string]string {
		return map[string]string{"Description": s.Description, "MaxSessionDuration": strconv.Itoa(s.MaxSessionDuration)}
	}
	tags := map[string]string{}
	for _, t := range have.Tags {
		tags[t.Key] = t.Value
	}
	return slices.Concat(found, differences(attributes(have.roleSettings), attributes(r.settings)), tagDifferences(tags, r.tags))
}

// declaration returns the parameters of DeclareRole.
func (r *role) declaration(inline map[string]string, attach []managedPolicy) url.Values {
	s := r.settings
	in := r.parameters("Path", s.Path, "Description", s.Description, "MaxSessionDuration", strconv.Itoa(s.MaxSessionDuration),
		"AssumeRolePolicyDocument", string(s.AssumeRolePolicyDocument))
	setMap(in, "Tags", r.tags)
	setMap(in, "InlinePolicies", inline)
	for i, p := range attach {
		in.Set("PolicyArns.member."+strconv.Itoa(i+1), p.arn())
	}
	return in
}

// parameters returns the parameters of an action on the role. pairs are further names and values.
func (r *role) parameters(pairs ...string) url.Values {
	in := url.Values{"RoleName": {r.name}}
	for i := 0; i < len(pairs); i += 2 {
		in.Set(pairs[i], pairs[i+1])
	}
	return in
}

func setMap(in url.Values, name string, entries map[string]string) {
	for i, t := range tagList(entries) {
		member := name + ".member." + strconv.Itoa(i+1)
		in.Set(member+".Key", t.Key)
		in.Set(member+".Value", t.Value)
	}
}

// iamList is a page of any of the lists that roles need.
type iamList struct {
	PolicyNames      []string        `xml:"PolicyNames>member"`
	AttachedPolicies []managedPolicy `xml:"AttachedPolicies>member"`
	Policies         []managedPolicy `xml:"Policies>member"`
	RoleARNs         []string        `xml:"Roles>member>Arn"`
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
