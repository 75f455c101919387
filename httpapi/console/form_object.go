package console

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/aws/smithy-go"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/trouble"
)

// awsObject is a definition as EventBridge or Scheduler describes it. Their Put and Update actions replace the whole
// definition, so it stays generic JSON, which keeps the members that no form knows.
type awsObject map[string]any

// objectReader reads a definition from the API.
type objectReader func(context.Context, *api) (awsObject, error)

// memberParents names the structure that holds the member of a field. Other members are at the top level.
var memberParents = map[string]string{
	"MessageGroupId": "SqsParameters", "MaximumRetryAttempts": "RetryPolicy", "MaximumEventAgeInSeconds": "RetryPolicy",
	"InputPathsMap": "InputTransformer", "InputTemplate": "InputTransformer", "Source": "EventBridgeParameters", "DetailType": "EventBridgeParameters",
}

// child returns a structure member, or nil.
func (o awsObject) child(name string) awsObject {
	child, _ := o[name].(map[string]any)
	return child
}

// text returns a member as the value of a field.
func (o awsObject) text(name string) string {
	if parent, nested := memberParents[name]; nested {
		o = o.child(parent)
	}
	switch value := o[name].(type) {
	case nil:
		return ""
	case string:
		return value
	default:
		encoded, _ := json.Marshal(value) // cannot fail: the value was decoded from JSON
		return string(encoded)
	}
}

// set sets a member. An empty string removes it, and also its structure if nothing else is left there.
func (o awsObject) set(name string, value any) {
	if parent, nested := memberParents[name]; nested {
		child := map[string]any{}
		maps.Copy(child, o.child(parent))
		if child[name] = value; value == "" {
			delete(child, name)
		}
		if name, value = parent, child; len(child) == 0 {
			value = ""
		}
	}
	if o[name] = value; value == "" {
		delete(o, name)
	}
}

// fieldValues returns the values of the fields that are members of o.
func (o awsObject) fieldValues(groups []fieldGroup) map[string]string {
	values := map[string]string{}
	for _, group := range groups {
		for _, field := range group.Fields {
			if !field.Parameter {
				values[field.Name] = o.text(field.Name)
			}
		}
	}
	return values
}

// overlayOn copies the fields that the user changed to o.
func (f *resourceForm) overlayOn(o awsObject, groups []fieldGroup) error {
	changes := f.changedAttributes(false)
	for _, group := range groups {
		for _, field := range group.Fields {
			text, changed := changes[field.Name]
			switch {
			case !changed:
			case strings.TrimSpace(text) == "":
				o.set(field.Name, "")
			case field.Kind == numberField:
				n, err := strconv.Atoi(text)
				if err != nil {
					return f.reject(field.Name, "%.40q is not a whole number", text)
				}
				o.set(field.Name, n)
			case field.Name == "InputPathsMap": // the other JSON documents are strings in the API
				var paths map[string]string
				if json.Unmarshal([]byte(text), &paths) != nil {
					return f.reject(field.Name, "the input paths must be a JSON object whose values are strings")
				}
				o.set(field.Name, paths)
			default:
				o.set(field.Name, text)
			}
		}
	}
	return nil
}

// objectEdit describes how a form edits a definition.
type objectEdit struct {
	noun   string
	next   trouble.Subject // the page to go to afterwards
	read   objectReader
	values func(*api, awsObject) map[string]string
	change func(*api, awsObject) error
	write  func(context.Context, *api, awsObject) error
}

// serveEdit shows the form or applies its changes to the definition as it is then. That keeps other people's changes,
// and fails if the resource has been deleted.
func (f *resourceForm) serveEdit(v *request, e objectEdit) error {
	ctx := v.httpRequest.Context()
	var values map[string]string // not read on POST: the form has all values, and a failed read would lose them
	if v.httpRequest.Method != http.MethodPost {
		a := v.api(f.Account)
		o, err := e.read(ctx, a)
		if isMissingObject(err) {
			return refusef(http.StatusNotFound, "%s", a.routeError(err).Text)
		} else if err != nil {
			return a.routeError(err)
		}
		values = e.values(a, o)
	}
	f.load(v, values)
	return f.serve(v, func(a *api) (string, error) {
		o, err := e.read(ctx, a)
		if err != nil {
			return "", err
		}
		before := contentKey(o)
		if err := e.change(a, o); err != nil || contentKey(o) == before {
			return donePath(e.noun, "unchanged", e.next), err
		}
		return donePath(e.noun, "updated", e.next), e.write(ctx, a, o)
	})
}

// optionalDefinition reads the details that the admin routes lack. It returns nil if the user may not read them, or
// if the read would wait for a leader.
func (v *request) optionalDefinition(action string, of trouble.Subject, read objectReader) awsObject {
	if v.notReady() != "" || v.session.MayCall(action, of.Account, of.Name) != nil {
		return nil
	}
	o, _ := read(v.httpRequest.Context(), v.api(of.Account))
	return o
}

// isMissingObject reports whether EventBridge or Scheduler did not find a resource.
func isMissingObject(err error) bool { return hasErrorCode(err, "ResourceNotFoundException") }

func hasErrorCode(err error, code string) bool {
	failure, ok := errors.AsType[smithy.APIError](err)
	return ok && failure.ErrorCode() == code
}

// unlessMissingObject lets the second request of a double click on Delete succeed.
func unlessMissingObject(err error) error {
	if isMissingObject(err) {
		return nil
	}
	return err
}

// objectFact is a field's value on a resource's page.
type objectFact struct {
	Label, Value string
	Block        bool // the value may have several lines
}

// objectFacts returns those of the named fields that have a value.
func objectFacts(groups []fieldGroup, values map[string]string, names ...string) (facts []objectFact) {
	for _, group := range groups {
		for _, field := range group.Fields {
			if value := values[field.Name]; value != "" && slices.Contains(names, field.Name) {
				facts = append(facts, objectFact{field.Label, value, field.Kind == linesField || field.Kind == documentField})
			}
		}
	}
	return facts
}

// Lines returns the beginning of a long value, line by line.
func (f objectFact) Lines() []string {
	const most = 2000
	if runes := []rune(f.Value); len(runes) > most {
		f.Value = string(runes[:most]) + "…"
	}
	return strings.Split(f.Value, "\n")
}

// actionBar is a row of buttons.
type actionBar []action

// Denied returns why the first disabled button is disabled, or nil.
func (b actionBar) Denied() (err error) {
	for _, button := range b {
		err = cmp.Or(err, button.Denied)
	}
	return err
}

// formBehind returns the form that a button opens. parents are the breadcrumbs, and Cancel leads to the last of them.
func formBehind(button action, title, account string, parents []crumb) *resourceForm {
	label := strings.TrimSuffix(button.Label, "…")
	f := &resourceForm{
		Title: title, Submit: label, Cancel: parents[len(parents)-1].Path, Account: account, Danger: button.Danger, Denied: button.Denied,
		frame: view{Title: label, Section: strings.TrimPrefix(parents[0].Path, "/"), Crumbs: parents},
	}
	if label == "Edit" {
		f.Submit = "Save"
	}
	return f
}

// loadCreation adds the Account field to the first group of a form that creates a resource, and loads the form.
func (f *resourceForm) loadCreation(v *request, groups []fieldGroup, values map[string]string) {
	f.Groups = slices.Clone(groups)
	f.Groups[0].Fields = slices.Concat(groups[0].Fields, v.accountFields())
	values["Account"] = v.listedAccount()
	f.load(v, values)
	f.Account = cmp.Or(f.value("Account"), v.session.Caller.Account)
}

// listedAccount returns the account in the query, or else the user's own.
func (v *request) listedAccount() string {
	return cmp.Or(v.httpRequest.URL.Query().Get("account"), v.session.Caller.Account)
}

// checkCreation rejects the values that would change the address of the request, and so never reach the API's checks.
func (f *resourceForm) checkCreation() error {
	switch {
	case !arns.IsAccountID(f.Account):
		return f.reject("Account", "the account ID must have 12 digits")
	case f.value("Name") == "":
		return f.reject("Name", "enter a name")
	}
	return nil
}
