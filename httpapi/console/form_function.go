package console

import (
	"net/http"
	"strings"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

var functionURLField = field{
	Name: "URL", Label: "URL", Required: true, Aliases: []string{"port", "password", "printable"},
	Help: "The HTTP or HTTPS address to which the leader posts each event, as in Lambda's Invoke API.",
}

func (v *request) addFunctionButton(name string) action {
	return action{Label: "Add function", Path: "/functions/create" + viewQuery{"name": name}.With(), Primary: true, Denied: v.may(http.MethodPost, "/functions/new")}
}

func addFunction(v *request) error {
	f := formBehind(v.addFunctionButton(""), "Add function", "", []crumb{{"Functions", "/functions"}})
	f.Intro = "Holdfast does not run code. A function is a name for an HTTP endpoint that you run. Mappings, rules, schedules and topics invoke it by that name."
	f.Groups = []fieldGroup{{Legend: "Details", Fields: []field{
		{Name: "Name", Label: "Name", Required: true, Aliases: []string{"named"}, Help: "Up to 64 letters, digits, hyphens and underscores."}, functionURLField,
	}}}
	f.load(v, map[string]string{"Name": v.httpRequest.URL.Query().Get("name")})
	return f.serve(v, func(*api) (string, error) {
		name := f.value("Name")
		if strings.Trim(name, ".") == "" { // such a name cannot be a path segment
			return "", f.reject("Name", "the name must consist of letters, digits, hyphens and underscores")
		}
		_, err := v.call(http.MethodPost, pathOf("functions", name), lambdaadmin.FunctionURL{URL: f.value("URL")}, nil)
		return donePath("function", "added", functionSubject(name)), err
	})
}

// configuredFunction reads the function that a form is about. A submission is left to the route, whatever this node has read.
func (v *request) configuredFunction() (functionRow, error) {
	row, _, err := v.function()
	if missing := refusef(http.StatusNotFound, "the function is not configured"); err == nil && !row.HasOwnEntry() && v.blocksForm(missing) {
		err = missing
	}
	return row, err
}

func (f functionRow) crumbs() []crumb {
	return []crumb{{"Functions", "/functions"}, {f.Name, f.Path()}}
}

func (v *request) editFunctionButton(name string) action {
	return action{Label: "Edit", Path: "/function/edit" + viewQuery{"name": name}.With(), Denied: v.may(http.MethodPut, pathOf("functions", name))}
}

func editFunction(v *request) error {
	row, err := v.configuredFunction()
	if err != nil {
		return err
	}
	f := formBehind(v.editFunctionButton(row.Name), "Edit function "+row.Name, "", row.crumbs())
	f.Groups = []fieldGroup{{Legend: "Details", Fields: []field{functionURLField}}}
	f.Intro = "The new URL applies from the next invocation."
	current := map[string]string{}
	if row.HasOwnEntry() {
		current["URL"] = row.Entry.URL
	}
	if f.load(v, current); strings.Contains(f.Original["URL"], ":"+redact.Mask+"@") {
		f.Intro += " Its password is masked, so enter it again."
	}
	return f.serve(v, func(*api) (string, error) {
		if !f.changed("URL") {
			return donePath("function", "unchanged", functionSubject(row.Name)), nil
		}
		_, err := v.call(http.MethodPut, pathOf("functions", row.Name), lambdaadmin.FunctionURL{URL: f.value("URL")}, nil)
		return donePath("function", "updated", functionSubject(row.Name)), err
	})
}

func (v *request) removeFunctionButton(name string) action {
	path := "/function/delete" + viewQuery{"name": name}.With()
	return action{Label: "Remove…", Path: path, Danger: true, Denied: v.may(http.MethodDelete, pathOf("functions", name))}
}

func removeFunction(v *request) error {
	row, err := v.configuredFunction()
	if err != nil {
		return err
	}
	f := formBehind(v.removeFunctionButton(row.Name), "Remove function "+row.Name, "", row.crumbs())
	if box := v.functionBox(row.Name); box.Name == row.Name { // the map does not tell versions and aliases apart
		f.deletes = box
	}
	f.Intro = "Holdfast forgets the function's URL, including any password. "
	if n := len(row.Mappings); n > 0 {
		f.Intro += "This stalls " + plural(n, "event source mapping") + ", whose messages stay queued until they expire. "
	}
	f.Intro += "Deliveries from rules, schedules and topics fail, and are retried as their retry policies allow."
	return f.serve(v, func(*api) (string, error) {
		_, err := v.call(http.MethodDelete, pathOf("functions", row.Name), nil, nil)
		return donePath("function", "removed", functionSubject("")), err
	})
}
