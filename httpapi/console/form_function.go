package console

import (
	"cmp"
	"net/http"
	"regexp"
	"strings"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/trouble"
)

// entryNames matches the names of the entries of the lambda setting.
var entryNames = regexp.MustCompile(`^(\d{12}/)?(\*|[\w-]{1,64}(:[\w$-]{1,128})?)$`)

var functionURLField = field{
	Name: "URL", Label: "URL", Required: true, Aliases: []string{"port", "password", "printable", "placeholders"},
	Help: "The HTTP or HTTPS address to which the leader posts each event, as in Lambda's Invoke API. That of a pattern may contain {name} and {account}.",
}

// entrySubject returns the function of an entry or, for a pattern, the list of functions.
func entrySubject(entry string) trouble.Subject {
	if isPattern(entry) {
		return functionSubject("", "")
	}
	return functionSubject(binding.SplitEntry(entry))
}

func functionCrumbs(f trouble.Subject) []crumb {
	if f.Name == "" {
		return []crumb{{"Functions", "/functions"}}
	}
	return []crumb{{"Functions", "/functions"}, {f.Name, subjectPath(f)}}
}

func (v *request) bindButton(entry string) action {
	return action{Label: "Bind URL", Path: "/functions/create" + viewQuery{"name": entry}.With(), Primary: true, Denied: v.may(http.MethodPost, "/functions/new")}
}

func bindURL(v *request) error {
	f := formBehind(v.bindButton(""), "Bind a function to a URL", "", functionCrumbs(trouble.Subject{}))
	f.Intro = "Holdfast does not run code. A function is a name for an HTTP endpoint that you run. Mappings, rules, schedules and topics invoke it by that name."
	f.Groups = []fieldGroup{{Legend: "Details", Fields: []field{{
		Name: "Name", Label: "Name", Required: true, Aliases: []string{"named"},
		Help: "NAME or ACCOUNT/NAME, with up to 64 letters, digits, hyphens and underscores. The patterns * and ACCOUNT/* serve created functions that have no URL of their own.",
	}, functionURLField}}}
	f.load(v, map[string]string{"Name": v.httpRequest.URL.Query().Get("name")})
	return f.serve(v, func(*api) (string, error) {
		entry := f.value("Name")
		if strings.Trim(entry, "./") == "" { // such a name cannot be a path segment
			return "", f.reject("Name", "the name must consist of letters, digits, hyphens and underscores")
		}
		_, err := v.call(http.MethodPost, pathOf("functions", entry), lambdaadmin.FunctionURL{URL: f.value("URL")}, nil)
		return donePath("URL", "bound", entrySubject(entry)), err
	})
}

// boundEntry is an entry of the lambda setting, with what it serves.
type boundEntry struct {
	name, url           string
	functions, mappings int
}

// boundEntry reads the entry that a form is about. A submission is left to the route, whatever this node has read.
func (v *request) boundEntry() (boundEntry, error) {
	e := boundEntry{name: v.httpRequest.URL.Query().Get("name")}
	if !entryNames.MatchString(e.name) {
		return e, errNoPage
	}
	var list lambdaadmin.FunctionList
	if err := v.getOptional("/functions", &list); err != nil {
		return e, err
	}
	for _, f := range rowsByCursor(list, v.session.Caller.Account) {
		if f.Entry == e.name {
			e.url, e.functions, e.mappings = f.URL, e.functions+1, e.mappings+len(f.Mappings)
		}
	}
	for _, p := range list.Patterns {
		if p.Entry == e.name {
			e.url = p.URL
			return e, nil
		}
	}
	if missing := refusef(http.StatusNotFound, "no URL is bound to this name"); e.functions == 0 && v.blocksForm(missing) {
		return e, missing
	}
	return e, nil
}

func (v *request) entryButtons(entry string) actionBar {
	return actionBar{v.editURLButton(entry), v.unbindButton(entry)}
}

func (v *request) editURLButton(entry string) action {
	return action{Label: "Edit URL", Path: "/function/edit" + viewQuery{"name": entry}.With(), Denied: v.may(http.MethodPut, pathOf("functions", entry))}
}

func editURL(v *request) error {
	e, err := v.boundEntry()
	if err != nil {
		return err
	}
	f := formBehind(v.editURLButton(e.name), "Edit the URL of "+e.name, "", functionCrumbs(entrySubject(e.name)))
	f.Groups, f.Submit = []fieldGroup{{Legend: "Details", Fields: []field{functionURLField}}}, "Save"
	f.Intro = "The new URL applies from the next invocation."
	if f.load(v, map[string]string{"URL": e.url}); strings.Contains(f.Original["URL"], ":"+redact.Mask+"@") {
		f.Intro += " Its password is masked, so enter it again."
	}
	return f.serve(v, func(*api) (string, error) {
		if !f.changed("URL") {
			return donePath("URL", "unchanged", entrySubject(e.name)), nil
		}
		_, err := v.call(http.MethodPut, pathOf("functions", e.name), lambdaadmin.FunctionURL{URL: f.value("URL")}, nil)
		return donePath("URL", "updated", entrySubject(e.name)), err
	})
}

func (v *request) unbindButton(entry string) action {
	path := "/function/delete" + viewQuery{"name": entry}.With()
	return action{Label: "Unbind…", Path: path, Danger: true, Denied: v.may(http.MethodDelete, pathOf("functions", entry))}
}

func unbindURL(v *request) error {
	e, err := v.boundEntry()
	if err != nil {
		return err
	}
	s := entrySubject(e.name)
	f := formBehind(v.unbindButton(e.name), "Unbind "+e.name, "", functionCrumbs(s))
	if s.Name != "" && !strings.Contains(s.Name, ":") { // the map does not tell versions and aliases apart
		f.deletes = functionSubject(cmp.Or(s.Account, v.session.Caller.Account), s.Name)
	}
	f.Intro = "Holdfast forgets the URL, including any password. It serves " + plural(e.functions, "function") + " and " +
		plural(e.mappings, "event source mapping") + ". Unless another entry or a pattern takes over, mappings stall, and their messages " +
		"stay queued until they expire. Deliveries from rules, schedules and topics fail, and are retried as their retry policies allow."
	return f.serve(v, func(*api) (string, error) {
		_, err := v.call(http.MethodDelete, pathOf("functions", e.name), nil, nil)
		return donePath("URL", "unbound", functionSubject("", "")), err
	})
}

func (v *request) deleteFunctionButton(s trouble.Subject) action {
	return action{Label: "Delete function…", Path: pathOf("functions", s.Account, s.Name, "delete"), Danger: true, Denied: v.mayCall("lambda:DeleteFunction", s)}
}

// deleteFunction deletes what CreateFunction has defined. Entries of the lambda setting remain.
func deleteFunction(v *request) error {
	s := functionSubject(v.httpRequest.PathValue("account"), v.httpRequest.PathValue("name"))
	row, _, err := v.function(s.Account, s.Name)
	if err == nil && !row.Created {
		err = refusef(http.StatusNotFound, "no function with this name has been created")
	}
	if v.blocksForm(err) {
		return err
	}
	f := formBehind(v.deleteFunctionButton(s), "Delete function "+s.Name, s.Account, functionCrumbs(s))
	f.deletes, f.Intro = s, "The function's permissions, limits, failure destinations and tags are lost. Its role, mappings, subscriptions and targets remain. "
	if row.HasOwnEntry() {
		f.Intro += "Its URL stays bound, so they keep invoking it, even if its permissions or concurrency stop them now."
	} else {
		f.Intro += "It will have no URL, so mappings stall, and other deliveries fail and are retried as their retry policies allow."
	}
	return f.serve(v, func(a *api) (string, error) {
		err := a.REST(v.httpRequest.Context(), http.MethodDelete, "/2015-03-31"+pathOf("functions", s.Name), nil, nil)
		return donePath("function", "deleted", functionSubject("", "")), unlessMissing(err)
	})
}
