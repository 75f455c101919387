package console

import (
	"cmp"
	"net/http"
	"regexp"
	"strings"
	"time"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/trouble"
)

// functionNames matches what a mapping, target or subscription can name. A page shows no other text from its URL.
var functionNames = regexp.MustCompile(`^[\w.-]{1,256}(:[\w$.-]{1,256})?$`)

// functionPath returns the path of the page of the function that an account invokes by a name. An empty account is the user's.
func functionPath(account, name string) string {
	return "/function" + viewQuery{"account": account, "name": name}.With()
}

func functionSubject(account, name string) trouble.Subject {
	return trouble.Subject{Type: flow.FunctionSubject, Account: account, Name: name}
}

func functionRoute(account, name string) string {
	return strings.ReplaceAll(pathOf("functions", account, name), ".", "%2E")
}

// function reads what an account invokes by a name.
func (v *request) function(account, name string) (row functionRow, list lambdaadmin.MappingList, err error) {
	if !functionNames.MatchString(name) || !arns.IsAccountID(account) {
		return row, list, errNoPage
	}
	var found lambdaadmin.FunctionList
	err = v.getOptional("/functions"+viewQuery{"account": account, "name": name}.With(), &found)
	row = functionRow{Function: lambdaadmin.Function{Account: account, Name: name}, Mappings: found.Mappings}
	if row.Exists = len(found.Functions) > 0; row.Exists {
		row.Function = found.Functions[0]
		row.Account = cmp.Or(row.Account, v.session.Caller.Account)
	}
	return row, found.MappingList, err
}

// Unqualified returns the name without its version or alias.
func (f functionRow) Unqualified() string {
	name, _, _ := strings.Cut(f.Name, ":")
	return name
}

// box returns the function's subject on the map, which does not tell versions and aliases apart.
func (f functionRow) box() trouble.Subject { return functionSubject(f.Account, f.Unqualified()) }

// HasOwnEntry reports whether an entry of the lambda setting has exactly this name.
func (f functionRow) HasOwnEntry() bool {
	_, name := binding.SplitEntry(f.Entry)
	return name == f.Name
}

// HasPattern reports whether a pattern serves the function.
func (f functionRow) HasPattern() bool { return isPattern(f.Entry) }

func isPattern(entry string) bool { return strings.HasSuffix(entry, "*") }

// functionView is the template data for function.html.
type functionView struct {
	functionRow
	Definition *lambdaadmin.FunctionDetails // nil unless the function was created and the user may read it
	Failed     *lambdaadmin.FunctionDetails // nil unless it has a LastFailure
	Findings   []findingRow
	Card       mappingCard
	Actions    actionBar
	Operator   bool
	Flow       *flowView
}

func functionPage(v *request) error {
	row, list, err := v.function(v.listedAccount(), v.httpRequest.URL.Query().Get("name"))
	if err != nil {
		return err
	}
	cells := map[string]string{}
	addMappingCells(cells, list, v.session.NowMS)
	page := functionView{functionRow: row, Operator: v.session.Caller.Operator}
	page.Card = v.mappingCard(row.Mappings, viewQuery{"account": row.Account, "function": row.Name}, cells)
	if page.Flow, err = v.neighborhood(row.box()); err != nil {
		return err
	}
	if !v.polled() {
		page.Actions = v.functionButtons(row)
		if err := page.addDefinition(v); err != nil {
			return err
		}
	}
	return v.render(view{
		Template: "function.html", Title: row.Name, Section: "functions", Crumbs: []crumb{{"Functions", "/functions"}}, Data: page, Flow: page.Flow,
		Every: 2 * time.Second, Live: func() live { return live{Cells: cells} },
	})
}

// addDefinition adds the last failure, and what only a created function has.
func (page *functionView) addDefinition(v *request) (err error) {
	route := functionRoute(page.Account, page.Name)
	if !page.Exists || v.may(http.MethodGet, route) != nil {
		return nil
	}
	var details lambdaadmin.FunctionDetails
	if err := v.get(route, &details); err != nil {
		return err
	}
	if details.LastFailure != nil {
		page.Failed = &details
	}
	if !page.Created {
		return nil
	}
	page.Definition = &details
	query := viewQuery{"account": page.Account, "prefix": page.Unqualified()}
	page.Findings, _, err = v.targetFindings(query, func(s trouble.Subject) bool { return s == page.box() })
	return err
}

func (v *request) functionButtons(f functionRow) actionBar {
	entry := f.Name
	if f.Account != v.session.Caller.Account {
		entry = f.Account + "/" + entry
	}
	buttons := actionBar{v.bindButton(entry)}
	if buttons[0].Primary = f.Entry == ""; f.HasOwnEntry() {
		buttons = v.entryButtons(f.Entry)
	}
	if f.Created && f.Name == f.Unqualified() {
		buttons = append(buttons, v.deleteFunctionButton(f.box()))
	}
	return buttons
}
