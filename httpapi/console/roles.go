package console

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
	"holdfast.internal/trouble"
)

// roleSubject lets a form redirect to a role's page.
const roleSubject trouble.SubjectType = "role"

func rolePages() []page {
	return append(withForm("/role/revoke", revokeSessions), page{"GET /roles", rolesPage}, page{"GET /role", rolePage})
}

// roleQuery names a role in a URL. The name is not a path segment, because it may consist of dots.
func roleQuery(account, name string) string {
	return viewQuery{"account": account, "name": name}.With()
}

func roleCrumbs(account string) []crumb {
	return []crumb{{"Roles", "/roles" + viewQuery{"account": account}.With()}}
}

func (v *request) seesRoles() bool {
	return v.may(http.MethodGet, pathOf("accounts", v.session.Caller.Account, "roles")) == nil
}

// roleRow is a role in the list or on its own page.
type roleRow struct {
	admin.Role
	Account string
}

// roleOf returns the account and name in a role's ARN.
func roleOf(arn string) roleRow {
	a, _ := arns.Parse(arn)
	return roleRow{admin.Role{Name: arn[strings.LastIndexByte(arn, '/')+1:]}, a.Account}
}

func roleLink(arn string) endpointLink {
	_, pathAndName, _ := strings.Cut(arn, "/")
	return endpointLink{pathAndName, roleOf(arn).Path()}
}

// Path returns the path of the role's page.
func (r roleRow) Path() string { return "/role" + roleQuery(r.Account, r.Name) }

// Trusted returns the principals that the trust policy allows.
func (r roleRow) Trusted() []string { return policy.Trusted(string(r.Trust)) }

// PolicyNames returns the names of the attached policies, followed by those of the inline policies.
func (r roleRow) PolicyNames() []string {
	return slices.Concat(r.Attached, slices.Sorted(maps.Keys(r.Inline)))
}

// MaxSessionMS returns the longest duration of a session in milliseconds.
func (r roleRow) MaxSessionMS() int64 { return int64(r.MaxSessionSeconds) * 1_000 }

// causes reports whether a finding is about one of the role's policies, or names the role as the cause of a denial.
func (r roleRow) causes(f trouble.Finding) bool {
	ofPolicy := strings.HasPrefix(f.Subject.Name+"/", "role/"+r.Name+"/") || slices.Contains(r.Attached, f.Subject.Name)
	return f.Subject.Type == trouble.PolicySubject && ofPolicy || strings.Contains(f.Text, "the role "+r.ARN+" ")
}

func (r roleRow) route() string {
	return strings.ReplaceAll(pathOf("accounts", r.Account, "roles", r.Name), ".", "%2E")
}

func rolesPage(v *request) error {
	page := struct {
		Account string
		Rows    []roleRow
		Others  []admin.Account // the other visible accounts that have roles
	}{Account: v.listedAccount()}
	var roles []admin.Role
	if err := v.get(pathOf("accounts", page.Account, "roles"), &roles); err != nil {
		return err
	}
	for _, r := range roles {
		page.Rows = append(page.Rows, roleRow{r, page.Account})
	}
	if err := v.get("/accounts", &page.Others); err != nil {
		return err
	}
	page.Others = slices.DeleteFunc(page.Others, func(a admin.Account) bool { return a.Roles == 0 || a.ID == page.Account })
	return v.render(view{Template: "roles.html", Title: "Roles", Section: "roles", Data: page})
}

// role reads the role that the URL names.
func (v *request) role() (roleRow, error) {
	r := roleRow{admin.Role{Name: v.httpRequest.URL.Query().Get("name")}, v.listedAccount()}
	if r.Name == "" {
		return r, errNoPage
	}
	err := v.get(r.route(), &r.Role)
	return r, err
}

// rolePolicy is an attached or inline policy on a role's page.
type rolePolicy struct {
	Name, Kind string
	Policy     policyView
}

func rolePage(v *request) error {
	r, err := v.role()
	if err != nil {
		return err
	}
	page := struct {
		roleRow
		TrustPolicy policyView
		Policies    []rolePolicy
		Revoke      action
		Findings    []findingRow
	}{roleRow: r, TrustPolicy: statementsOf(string(r.Trust)), Revoke: v.revokeSessionsButton(r)}
	var found trouble.Selection
	if err := v.get("/trouble"+viewQuery{"account": r.Account}.With("limit", admin.MaxFindings, "nodes", false), &found); err != nil {
		return err
	}
	page.Findings = v.findingRows(slices.DeleteFunc(found.Findings, func(f trouble.Finding) bool { return !r.causes(f) }))
	for _, name := range r.Attached {
		var p admin.Policy
		if err := v.get(pathOf("accounts", r.Account, "policies", name), &p); err != nil {
			return err
		}
		page.Policies = append(page.Policies, rolePolicy{name, "attached", identityStatements(string(p.Document))})
	}
	for _, name := range slices.Sorted(maps.Keys(r.Inline)) {
		page.Policies = append(page.Policies, rolePolicy{name, "inline", identityStatements(string(r.Inline[name]))})
	}
	return v.render(view{Template: "role.html", Title: r.Name, Section: "roles", Crumbs: roleCrumbs(r.Account), Data: page})
}

// identityStatements is like statementsOf, for an identity policy.
func identityStatements(text string) policyView {
	document, err := policy.ParseIdentity(text)
	if err != nil {
		return policyView{Text: text, Problem: err}
	}
	return policyView{Text: text, Statements: document.Statements, OfIdentity: true}
}

func (v *request) revokeSessionsButton(r roleRow) action {
	return action{
		Label: "Revoke sessions…", Path: "/role/revoke" + roleQuery(r.Account, r.Name), Danger: true,
		Denied: v.may(http.MethodDelete, r.route()+"/sessions"),
	}
}

func revokeSessions(v *request) error {
	r, err := v.role()
	if v.blocksForm(err) {
		return err
	}
	f := formBehind(v.revokeSessionsButton(r), "Revoke the sessions of role "+r.Name, r.Account, append(roleCrumbs(r.Account), crumb{r.Name, r.Path()}))
	f.frame.Section = "roles"
	f.Intro = "All temporary credentials of this role stop working, so applications fail until they assume it again. " +
		"To prevent that, change the trust policy first. Targets, schedules and functions that use the role are not affected."
	return f.serve(v, func(*api) (string, error) {
		_, err := v.call(http.MethodDelete, r.route()+"/sessions", nil, nil)
		return donePath("sessions", "revoked", trouble.Subject{Type: roleSubject, Account: r.Account, Name: r.Name}), err
	})
}
