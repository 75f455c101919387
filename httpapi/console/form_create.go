package console

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strconv"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/trouble"
)

// createButton returns the button that opens a section's creation form, preserving the current list's account filter.
func (v *request) createButton(noun, section, call string) action {
	path := pathOf(section, "create") + v.viewQuery("account").With()
	return action{Label: "Create " + noun, Path: path, Primary: true, Denied: v.mayCall(call, trouble.Subject{Account: v.listedAccount()})}
}

// listedAccount returns the account in the query, or else the user's own.
func (v *request) listedAccount() string {
	return cmp.Or(v.viewQuery("account")["account"], v.session.Caller.Account)
}

// loadCreation loads a form that creates a resource. The operator's first group gets a field for the owner.
func (f *resourceForm) loadCreation(v *request, groups []fieldGroup, values map[string]string) {
	f.Groups, f.creates = slices.Clone(groups), true
	if v.session.Caller.Operator {
		owner := field{Name: "Account", Label: "Account", Parameter: true, Required: true, Default: v.listedAccount(), Help: "The 12-digit ID of the owner."}
		at := len(groups[0].Fields)
		if groups[0].Fields[at-1].Kind == linesField { // which takes a whole row
			at--
		}
		f.Groups[0].Fields = slices.Insert(slices.Clone(groups[0].Fields), at, owner)
	}
	f.Hidden = map[string]string{"opened": strconv.FormatInt(v.session.NowMS, 10), "token": rand.Text()} // both identify a double click
	f.load(v, values)
	f.Account = cmp.Or(f.value("Account"), v.session.Caller.Account)
}

// serveCreation is serve for a form from loadCreation. It rejects the values that would change the address of the
// request, and so never reach the API's checks.
func (f *resourceForm) serveCreation(v *request, save func(*api) (string, error)) error {
	return f.serve(v, func(a *api) (string, error) {
		if !arns.IsAccountID(f.Account) {
			return "", f.reject("Account", "the account ID must have 12 digits")
		}
		for field := range fieldsOf(f.Groups) {
			if field.Required && f.value(field.Name) == "" {
				return "", f.reject(field.Name, "the field %q is required", field.Label)
			}
		}
		return save(a)
	})
}
