package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"iter"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/trouble"
)

// The kinds of fields.
const (
	textField     = ""
	numberField   = "number"
	checkboxField = "checkbox"
	choiceField   = "choice"
	documentField = "document" // a JSON document
	linesField    = "lines"    // plain text of several lines
	queueField    = "queue"    // text, with the account's queues as suggestions
)

// field is an input of a resourceForm.
type field struct {
	Name, Label, Help string
	Kind              string
	Default           string
	Choices           []choice
	Suggestions       []string // values that a text field offers
	Min, Max          int
	Required          bool
	Optional          bool // a number field may be empty
	ReadOnly          bool
	MayBeJSON         bool // the API requires JSON in this linesField, at least for some targets
	Parameter         bool // true if Name is not an AWS attribute or member
	// Aliases are the words, besides Name, by which the API's error messages refer to the field.
	Aliases []string

	// These say how the field is stored in an awsObject.
	Member  string      // the member's path, if it is not Name
	Type    *memberType // by default an integer for a number field, and otherwise a string
	Cleared any         // replaces the outermost member if the field is emptied, for an action that keeps what is omitted
}

type choice struct{ Value, Label string }

type fieldGroup struct {
	Legend string
	Fields []field
	FIFO   bool // the group applies only to FIFO queues or topics
	Folded bool // the group is collapsed unless a field has a non-default value
}

func fieldsOf(groups []fieldGroup) iter.Seq[*field] {
	return func(yield func(*field) bool) {
		for _, group := range groups {
			for i := range group.Fields {
				if !yield(&group.Fields[i]) {
					return
				}
			}
		}
	}
}

// resourceForm creates or edits a resource. Without fields, it asks for confirmation. It is the template data for
// form.html.
//
// The page carries each field's original value beside it. A submission sends only the fields that differ, so it does
// not undo what someone else changed while the page was open.
type resourceForm struct {
	Title, Submit, Cancel string // Cancel is the path that the cancel button links to
	Intro                 string // shown above the fields
	Danger                bool   // the change cannot be undone
	Account               string
	Groups                []fieldGroup
	Values, Original      map[string]string
	Hidden                map[string]string
	Queues                []admin.Queue

	Denied  error
	Problem *admin.RouteError
	Invalid string   // name of the field that Problem is about, if known
	Applied []string // changes that succeeded before Problem occurred
	// Explanation says in plain words what a cryptic Problem means.
	Explanation string

	Usage *usage     // what depends on the resource that the form deletes
	Sent  *sentEvent // what the previous submission has sent

	frame     view
	deletes   trouble.Subject               // the resource whose Usage is shown, if any
	creates   bool                          // the initial values are proposals, not a stored definition
	suggester func(*request, *resourceForm) // adds suggestions before the form is shown
}

// formBehind returns the form that a button opens. parents are the breadcrumbs, and Cancel leads to the last of them.
func formBehind(button action, title, account string, parents []crumb) *resourceForm {
	f := &resourceForm{
		Title: title, Submit: strings.TrimSuffix(button.Label, "…"), Cancel: parents[len(parents)-1].Path,
		Account: account, Danger: button.Danger, Denied: button.Denied,
		frame: view{Title: bodies.Field(title), Section: strings.TrimPrefix(parents[0].Path, "/"), Crumbs: parents},
	}
	if f.Submit == "Edit" {
		f.Submit = "Save"
	}
	return f
}

// load fills the form with the current values, and then with what was submitted.
func (f *resourceForm) load(v *request, current map[string]string) {
	f.Values, f.Original = map[string]string{}, map[string]string{}
	posted := v.httpRequest.PostForm
	for field := range fieldsOf(f.Groups) {
		value := field.shown(cmp.Or(current[field.Name], field.Default))
		f.Values[field.Name], f.Original[field.Name] = value, value
		if original := "original." + field.Name; posted.Has(original) {
			f.Values[field.Name], f.Original[field.Name] = typedText(posted.Get(field.Name)), typedText(posted.Get(original))
		}
	}
	for name, value := range f.Hidden {
		f.Hidden[name] = cmp.Or(posted.Get(name), value)
	}
}

// shown formats a stored value for display in the form.
func (f *field) shown(value string) string {
	var indented bytes.Buffer
	if f.Kind == documentField && json.Indent(&indented, []byte(value), "", "  ") == nil {
		return indented.String()
	}
	return value
}

// stored is the inverse of shown. It also normalizes away the changes that browsers make by themselves: they drop line
// breaks from single-line inputs and omit unchecked boxes.
func (f *field) stored(value string) string {
	switch f.Kind {
	case checkboxField:
		return strconv.FormatBool(value == "true")
	case documentField:
		var compact bytes.Buffer
		if json.Compact(&compact, []byte(value)) == nil {
			return compact.String()
		}
		return strings.TrimSpace(value)
	case linesField:
		return value
	}
	return strings.TrimSpace(strings.NewReplacer("\r", "", "\n", "").Replace(value))
}

func (f *resourceForm) value(name string) string { return strings.TrimSpace(f.Values[name]) }

func (f *resourceForm) changed(name string) bool {
	return f.value(name) != strings.TrimSpace(f.Original[name])
}

// differences returns the stored form of each attribute or member whose value differs from the one in other.
func (f *resourceForm) differences(groups []fieldGroup, other map[string]string) map[string]string {
	changes := map[string]string{}
	for field := range fieldsOf(groups) {
		if value := field.stored(f.Values[field.Name]); !field.Parameter && value != field.stored(other[field.Name]) {
			changes[field.Name] = value
		}
	}
	return changes
}

// applied records an attribute that SNS has accepted. SNS sets one per request, so a later one may still be rejected.
func (f *resourceForm) applied(name string) {
	f.Original[name] = f.Values[name]
	f.Applied = append(f.Applied, name)
}

// Open reports whether a folded group starts expanded.
func (f *resourceForm) Open(group fieldGroup) bool {
	return slices.ContainsFunc(group.Fields, func(field field) bool {
		return field.stored(f.Values[field.Name]) != field.stored(field.Default) || f.changed(field.Name) || field.Name == f.Invalid
	})
}

// formInput is the data for the template "field".
type formInput struct {
	field
	Value, Original string
	Problem         string // why the value was rejected
}

// Input pairs a field with its values.
func (f *resourceForm) Input(of field) formInput {
	input := formInput{field: of, Value: f.Values[of.Name], Original: f.Original[of.Name]}
	if of.Name == f.Invalid {
		input.Problem = cmp.Or(f.Explanation, f.Problem.Text)
	}
	return input
}

// serve shows the form or, for a POST, submits it. save applies the changes and returns the path to redirect to, or
// "" to show the form again.
func (f *resourceForm) serve(v *request, save func(*api) (string, error)) error {
	if v.httpRequest.Method == http.MethodPost { // only POST requests have passed the origin (CSRF) check
		switch next, problem := f.submit(v, save); {
		case problem != nil:
			f.Problem, f.frame.Status = problem, problem.Status
			f.explain(problem)
		case next != "":
			return v.redirect(next)
		}
	}
	if f.deletes.Type != "" {
		f.Usage = v.usageOf(f.deletes)
	}
	if f.suggestQueues(v); f.suggester != nil {
		f.suggester(v, f)
	}
	f.frame.Template, f.frame.Data = "form.html", f
	return v.render(f.frame)
}

func (f *resourceForm) submit(v *request, save func(*api) (string, error)) (string, *admin.RouteError) {
	a := v.api(f.Account)
	if v.server.Mode != Full {
		return "", a.routeError(errReadOnly)
	}
	next, err := save(a)
	if err != nil {
		return "", a.routeError(err)
	}
	return next, nil
}

// suggest sets the suggestions of the named fields. The groups must not be shared between requests.
func (f *resourceForm) suggest(values []string, names ...string) {
	for field := range fieldsOf(f.Groups) {
		if slices.Contains(names, field.Name) {
			field.Suggestions = slices.Compact(slices.Sorted(slices.Values(values)))
		}
	}
}

func (f *resourceForm) suggestQueues(v *request) {
	wanted := slices.ContainsFunc(slices.Collect(fieldsOf(f.Groups)), func(field *field) bool { return field.Kind == queueField })
	route := "/queues" + viewQuery{"account": f.Account}.With("limit", queuesPerPage)
	if wanted && v.may(http.MethodGet, route) == nil {
		_ = v.get(route, &f.Queues) // the form works without suggestions
	}
}
