package console

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// functionNames matches what a mapping, target or subscription can name. A page shows no other text from its URL.
var functionNames = regexp.MustCompile(`^[\w.-]{1,256}(:[\w$.-]{1,256})?$`)

func functionPages() []page {
	return slices.Concat(
		[]page{{"GET /functions", functionsPage}, {"GET /function", functionPage}},
		withForm("/functions/create", addFunction), withForm("/function/edit", editFunction), withForm("/function/delete", removeFunction),
		withForm("/mappings/create", createMapping), withForm("/mappings/{account}/{uuid}/edit", editMapping),
		withChanges("/mappings/{account}/{uuid}", changeMapping, toEnable, toDisable, toDelete),
	)
}

func functionPath(name string) string { return "/function" + viewQuery{"name": name}.With() }

func functionSubject(name string) trouble.Subject {
	return trouble.Subject{Type: flow.FunctionSubject, Name: name}
}

// functionBox returns a function's subject on the map, which does not tell versions and aliases apart.
func (v *request) functionBox(name string) trouble.Subject {
	unqualified, _, _ := strings.Cut(name, ":")
	return trouble.Subject{Type: flow.FunctionSubject, Account: v.session.Caller.Account, Name: unqualified}
}

// functionRow is a function in the list or on its own page. It need not be configured.
type functionRow struct {
	Name     string
	Entry    *lambdaadmin.Function // the entry of the lambda setting that applies; nil if the user sees none
	Mappings []lambdaadmin.Mapping
}

// newFunctionRow resolves a name as delivery does: a version or alias without an entry uses that of its function.
func newFunctionRow(list lambdaadmin.FunctionList, name string) functionRow {
	entry := func(name string) *lambdaadmin.Function {
		if i := slices.IndexFunc(list.Functions, func(f lambdaadmin.Function) bool { return f.Name == name }); i >= 0 {
			return &list.Functions[i]
		}
		return nil
	}
	unqualified, _, _ := strings.Cut(name, ":")
	row := functionRow{Name: name, Entry: cmp.Or(entry(name), entry(unqualified))}
	for _, m := range list.Mappings {
		if m.Function == name || strings.HasPrefix(m.Function, name+":") && entry(m.Function) == nil {
			row.Mappings = append(row.Mappings, m)
		}
	}
	return row
}

// HasOwnEntry reports whether the lambda setting lists exactly this name.
func (f functionRow) HasOwnEntry() bool { return f.Entry != nil && f.Entry.Entry == f.Name }

// Path returns the path of the function's page.
func (f functionRow) Path() string { return functionPath(f.Name) }

// URL returns the function's URL without the parts that can hold a secret, or "" if the user may not see it.
func (f functionRow) URL() string { return redact.URLs(f.Entry.URL) }

// LastFailure returns the latest failure of the function's mappings, or nil.
func (f functionRow) LastFailure() (last *lambdaadmin.Failure) {
	for _, m := range f.Mappings {
		if s := m.Statistics; s != nil && s.LastFailure != nil && (last == nil || s.LastFailure.AtMS > last.AtMS) {
			last = s.LastFailure
		}
	}
	return last
}

// functionsPage lists the configured functions, and the names that only mappings refer to.
func functionsPage(v *request) error {
	var page struct {
		lambdaadmin.FunctionList
		Rows []functionRow
		Add  action
	}
	if err := v.getOptional("/functions", &page.FunctionList); err != nil {
		return err
	}
	var names []string
	for _, f := range page.Functions {
		names = append(names, f.Name)
	}
	for _, m := range page.Mappings {
		names = append(names, m.Function)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if row := newFunctionRow(page.FunctionList, name); row.Entry == nil || row.Entry.Name == name {
			page.Rows = append(page.Rows, row)
		}
	}
	page.Add = v.addFunctionButton("")
	return v.render(view{Template: "functions.html", Title: "Functions", Section: "functions", Data: page})
}

// function reads the function that the URL names.
func (v *request) function() (row functionRow, list lambdaadmin.FunctionList, err error) {
	name := v.httpRequest.URL.Query().Get("name")
	if !functionNames.MatchString(name) {
		return row, list, errNoPage
	}
	err = v.getOptional("/functions", &list)
	return newFunctionRow(list, name), list, err
}

func functionPage(v *request) error {
	row, list, err := v.function()
	if err != nil {
		return err
	}
	list.Mappings = row.Mappings
	cells := map[string]string{}
	addMappingCells(cells, list.MappingList, v.session.NowMS)
	page := struct {
		functionRow
		Card     mappingCard
		Actions  actionBar
		Operator bool
		Flow     *flowView
	}{row, v.mappingCard(list.Mappings, viewQuery{"function": row.Name}, cells), actionBar{v.addFunctionButton(row.Name)}, v.session.Caller.Operator, nil}
	if page.Flow, err = v.neighborhood(v.functionBox(row.Name)); err != nil {
		return err
	}
	if row.HasOwnEntry() {
		page.Actions = actionBar{v.editFunctionButton(row.Name), v.removeFunctionButton(row.Name)}
	}
	return v.render(view{
		Template: "function.html", Title: row.Name, Section: "functions", Crumbs: []crumb{{"Functions", "/functions"}}, Data: page, Flow: page.Flow,
		Every: 2 * time.Second, Live: func() live { return live{Cells: cells} },
	})
}
