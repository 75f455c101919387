package console

import (
	"net/http"
	"slices"
	"strings"

	"holdfast.internal/httpapi/admin"
)

// placeholderRole is the RoleArn of targets for which the user names none. The role need not exist: a schedule must
// name one, and a rule's target with a placeholder needs no Allow in its queue's policy.
const placeholderRole = "role/holdfast-console"

var roleField = field{
	Name: "RoleArn", Label: "Role", Parameter: true,
	Help: "Optional. A role's name or ARN. While access is enforced, deliveries act as the role, which must trust the service and be allowed to send.",
}

// withRole returns the groups followed by one with the role and further fields. The form suggests the roles that trust service.
func (f *resourceForm) withRole(groups []fieldGroup, service string, further ...field) []fieldGroup {
	f.suggester = func(v *request, f *resourceForm) {
		var roles []admin.Role
		route := pathOf("accounts", f.Account, "roles")
		if v.may(http.MethodGet, route) != nil || v.get(route, &roles) != nil {
			return
		}
		var names []string
		for _, r := range roles {
			if trusted := (roleRow{Role: r}).Trusted(); slices.Contains(trusted, service+".amazonaws.com") || slices.Contains(trusted, "*") {
				names = append(names, r.Name)
			}
		}
		f.suggest(names, roleField.Name)
	}
	return slices.Concat(groups, []fieldGroup{{Legend: "Access", Fields: slices.Concat([]field{roleField}, further)}})
}

func (a *api) placeholderARN() string { return a.Scope.Partition.IAM(a.Account, placeholderRole) }

// shownRole returns a target's role as its field shows it: by name if that is all there is to its ARN.
func (a *api) shownRole(t awsObject) string {
	arn := t.text("RoleArn")
	if arn == a.placeholderARN() {
		return ""
	}
	if name := strings.TrimPrefix(arn, a.Scope.Partition.IAM(a.Account, "role/")); !strings.Contains(name, "/") {
		return name
	}
	return arn
}

// changeRole copies the role to a target if the user changed it. An emptied field sets the placeholder.
func (v *request) changeRole(a *api, f *resourceForm, t awsObject) error {
	text := f.value(roleField.Name)
	if !f.changed(roleField.Name) {
		return nil
	}
	if text == "" {
		t["RoleArn"] = a.placeholderARN()
		return nil
	}
	arn, isARN := text, strings.HasPrefix(text, "arn:")
	if !isARN {
		arn = a.Scope.Partition.IAM(a.Account, "role/"+text)
	}
	// The API would accept a missing role, or one with another path, as a placeholder.
	if r := roleOf(arn); v.may(http.MethodGet, r.route()) == nil {
		switch err := v.get(r.route(), &r.Role); {
		case isMissing(err), err == nil && (r.Account != a.Account || isARN && r.ARN != arn):
			return f.reject(roleField.Name, "the role %.200q does not exist in this account; create it first", text)
		case err != nil:
			return err
		}
		arn = r.ARN
	} else if !isARN && f.Denied == nil {
		return f.reject(roleField.Name, "you may not look up roles, so enter the role's ARN")
	}
	t["RoleArn"] = arn
	return nil
}
