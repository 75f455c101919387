package console

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
)

// functionRows is the size of a page of functions.
const functionRows = 100

func functionPages() []page {
	return slices.Concat(
		[]page{{"GET /functions", functionsPage}, {"GET /function", functionPage}},
		withForm("/functions/create", bindURL), withForm("/function/edit", editURL), withForm("/function/delete", unbindURL),
		withForm("/functions/{account}/{name}/delete", deleteFunction),
		withForm("/mappings/create", createMapping), withForm("/mappings/{account}/{uuid}/edit", editMapping),
		withChanges("/mappings/{account}/{uuid}", changeMapping, toEnable, toDisable, toDelete),
	)
}

// functionRow is a function in the list or on its own page.
type functionRow struct {
	lambdaadmin.Function
	Exists   bool // false if only mappings refer to the name, or if the user may not see the function
	Mappings []lambdaadmin.Mapping
}

// Path returns the path of the function's page.
func (f functionRow) Path() string { return functionPath(f.Account, f.Name) }

// LastFailure returns the latest failure of the function's mappings, or nil.
func (f functionRow) LastFailure() (last *lambdaadmin.Failure) {
	for _, m := range f.Mappings {
		if s := m.Statistics; s != nil && s.LastFailure != nil && (last == nil || s.LastFailure.AtMS > last.AtMS) {
			last = s.LastFailure
		}
	}
	return last
}

// shortURL removes the parts of a URL or pattern that can hold a secret.
func shortURL(url string) string {
	// A URL with placeholders in its host would not parse.
	hidden := strings.NewReplacer("{name}", "0name0", "{account}", "0account0").Replace(url)
	if hidden == url {
		return redact.URLs(url)
	}
	return strings.NewReplacer("0name0", "{name}", "0account0", "{account}").Replace(redact.URLs(hidden))
}

// functionList is the template data for functions.html.
type functionList struct {
	Query                       viewQuery
	Rows                        []functionRow
	Total                       int
	Next                        string
	Patterns                    []patternRow
	OwnAccount, StatisticsError string
	Bind                        action
}

type patternRow struct {
	lambdaadmin.Pattern
	Actions actionBar
}

// functionsPage lists the functions, the names that only mappings refer to, and the patterns.
func functionsPage(v *request) error {
	l := &functionList{Query: v.viewQuery("account", "match", "after"), OwnAccount: v.session.Caller.Account, Bind: v.bindButton("")}
	var list lambdaadmin.FunctionList
	if err := v.getOptional("/functions"+viewQuery{"account": l.Query["account"]}.With(), &list); err != nil {
		return err
	}
	rows, match := rowsByCursor(list, l.OwnAccount), strings.ToLower(l.Query["match"])
	maps.DeleteFunc(rows, func(_ string, f *functionRow) bool { return !strings.Contains(strings.ToLower(f.Name), match) })
	l.Total, l.StatisticsError = len(rows), list.StatisticsError
	cursors := slices.DeleteFunc(slices.Sorted(maps.Keys(rows)), func(cursor string) bool { return cursor <= l.Query["after"] })
	if len(cursors) > functionRows {
		cursors, l.Next = cursors[:functionRows], cursors[functionRows-1]
	}
	for _, cursor := range cursors {
		l.Rows = append(l.Rows, *rows[cursor])
	}
	for _, p := range list.Patterns {
		l.Patterns = append(l.Patterns, patternRow{p, v.entryButtons(p.Entry)})
	}
	return v.render(view{Template: "functions.html", Title: "Functions", Section: "functions", Data: l})
}

// rowsByCursor joins functions and mappings. The keys sort by name, and then by account.
func rowsByCursor(list lambdaadmin.FunctionList, ownAccount string) map[string]*functionRow {
	rows := map[string]*functionRow{}
	row := func(account, name string) *functionRow {
		account = cmp.Or(account, ownAccount)
		cursor := name + " " + account
		if rows[cursor] == nil {
			rows[cursor] = &functionRow{Function: lambdaadmin.Function{Account: account, Name: name}}
		}
		return rows[cursor]
	}
	for _, f := range list.Functions {
		r := row(f.Account, f.Name)
		f.Account = r.Account
		r.Function, r.Exists = f, true
	}
	for _, m := range list.Mappings {
		r := row(m.Invokes.Account, m.Invokes.Name)
		r.Mappings = append(r.Mappings, m)
	}
	return rows
}
