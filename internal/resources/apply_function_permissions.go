package resources

import (
	"context"
	"net/http"
	"path"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

const snsPrincipal = "sns" + serviceSuffix

// applyPermissions adds the new permissions before it removes the old ones. If the policy cannot hold both, some are added
// afterwards, and the invocations that need them wait until then.
func (a *applier) applyPermissions(ctx context.Context, f *function, o *outcome) error {
	policyPath := functionsPath + "/" + f.name + "/policy"
	have, err := a.statements(ctx, policyPath)
	if err != nil {
		return err
	}
	add := func(p permission, tolerated string) error {
		return a.write(o, []Difference{{"permissions", "", p.String()}}, func() error {
			return ignoreCode(a.REST(ctx, http.MethodPost, policyPath, p.request(), nil), tolerated)
		})
	}
	want := a.wantedPermissions(f)
	var postponed []permission
	for _, p := range want {
		if slices.ContainsFunc(have, func(s statement) bool { return s.is(p) }) {
			continue
		}
		if err := add(p, ""); slices.Contains([]string{"PolicyLengthExceededException", conflictCode}, errorCode(err)) {
			postponed = append(postponed, p)
		} else if err != nil {
			return err
		}
	}
	for _, s := range slices.DeleteFunc(have, func(s statement) bool { return slices.ContainsFunc(want, s.is) }) {
		err := a.write(o, []Difference{{"permissions", s.String(), ""}}, func() error {
			return ignoreCode(a.REST(ctx, http.MethodDelete, policyPath+"/"+strings.ReplaceAll(s.StatementID, ".", "%2E"), nil, nil), notFoundCode)
		})
		if err != nil {
			return err
		}
	}
	for _, p := range postponed {
		if err := add(p, conflictCode); err != nil { // another caller may be applying the same file
			return err
		}
	}
	return nil
}

// wantedPermissions returns the declared permissions, and one for each subscribed topic that they do not cover.
func (a *applier) wantedPermissions(f *function) (want []permission) {
	add := func(p permission) {
		if !slices.Contains(want, p) {
			want = append(want, p)
		}
	}
	for _, p := range f.permissions {
		if arns.IsAccountID(p.Principal) {
			p.Principal = a.Scope.Partition.Root(p.Principal)
		}
		add(p)
	}
	for _, s := range f.senders {
		topic := a.TopicARN(s.topic)
		covers := func(p permission) bool {
			matches, _ := path.Match(p.SourceArn, topic) // a malformed pattern covers nothing
			return matches && p == permission{Principal: snsPrincipal, SourceArn: p.SourceArn, Action: invokeAction}
		}
		isOwn := s.arn == "" || strings.HasPrefix(a.Scope.Partition.Normalize(s.arn), a.functionARN(f.name))
		if isOwn && !slices.ContainsFunc(f.permissions, covers) {
			add(permission{Principal: snsPrincipal, SourceArn: topic, Action: invokeAction})
		}
	}
	return want
}

// statement is a statement of a function's policy, which AddPermission has written.
type statement struct {
	permissionRequest
	restricted bool // it has a condition that a file cannot declare
}

func (s statement) is(p permission) bool { return s.permission == p && !s.restricted }

func (a *applier) statements(ctx context.Context, policyPath string) (found []statement, err error) {
	var stored struct{ Policy string }
	if err := a.REST(ctx, http.MethodGet, policyPath, nil, &stored); err != nil {
		return nil, ignoreCode(err, notFoundCode)
	}
	document, err := policy.Parse(stored.Policy)
	if err != nil {
		return nil, rejectionError("cannot read the function's policy: " + err.Error())
	}
	for _, parsed := range document.Statements {
		s := statement{permissionRequest: permissionRequest{parsed.Sid, permission{Principal: parsed.Principals[0].Name, Action: parsed.Actions[0]}}}
		for _, c := range parsed.Conditions {
			switch strings.ToLower(c.Key) {
			case "aws:sourcearn":
				s.SourceArn = c.Values[0]
			case "aws:sourceaccount":
				s.SourceAccount = c.Values[0]
			default:
				s.restricted = true
			}
		}
		found = append(found, s)
	}
	return found, nil
}
