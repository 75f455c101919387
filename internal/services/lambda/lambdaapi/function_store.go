package lambdaapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
)

// maxAttributes bounds function.Function.Attributes, in bytes.
const maxAttributes = 64 << 10

// functionRef is the function that a request names.
type functionRef struct {
	function.Key // Name is empty if the text is invalid, or names another account or region
	qualifier    string
	text         string
}

func refOf(r *awsapi.Request) functionRef {
	text := pathFunction(r)
	if r.Action.Name == "CreateFunction" {
		text = valueOr(callOf(r).function.FunctionName, "")
	}
	ref := functionRef{Key: function.Key{Account: r.Caller.Account}, text: text}
	if len(text) <= maxFunctionName {
		ref.Name, ref.qualifier, _ = strings.Cut(localFunction(r, text), ":")
	}
	return ref
}

func (ref functionRef) resource() raftfsm.ResourceKey { return raftfsm.KeyOf(ref.ResourceID()) }

func (ref functionRef) isLatest() bool { return ref.qualifier == "" || ref.qualifier == latest }

func (ref functionRef) validate() error {
	var v violations
	v.text("functionName", &ref.text, maxFunctionName, functionName)
	return v.err()
}

func (ref functionRef) notFound(r *awsapi.Request) error {
	if ref.Name == "" {
		return errNotFound.With("Function not found: " + ref.text)
	}
	message := "Function not found: " + functionARN(r, qualify(ref.Name, ref.qualifier))
	if hasURL(r, ref.Name) && ref.isLatest() {
		message += ". It has a URL, but this action also needs CreateFunction."
	}
	return errNotFound.With(message)
}

// hasURL reports whether the lambda setting serves NAME or NAME:QUALIFIER of the caller, given the functions that are
// created. Call it after a read, which brings the settings up to date.
func hasURL(r *awsapi.Request, name string, created ...*function.Function) bool {
	d := invocation.Directory{Settings: r.State.Settings(), Created: created}
	return new(d.Named(r.Caller.Account, name)).HasURL()
}

// bindAdvice explains how NAME or NAME:QUALIFIER of the caller gets a URL.
func bindAdvice(r *awsapi.Request, name string) string {
	entry := strings.TrimSuffix(name, ":"+latest)
	if r.Caller.Account != r.Settings.Account {
		entry = r.Caller.Account + "/" + entry
	}
	return fmt.Sprintf("Holdfast runs no code, and has no URL to call. An operator must first run: holdfast function bind %s URL", entry)
}

// readFunctions is a linearizable read of all functions. The request must be authorized for the resource.
func readFunctions(r *awsapi.Request, resource raftfsm.ResourceKey) (all function.List, err error) {
	if r.Settings.Version < function.Version {
		resource = raftfsm.ResourceKey{} // see functionRef.authorize
	}
	err = r.View(resource, func(v raftfsm.View) { all = function.All(v) })
	return all, err
}

// find returns the function, or nil if it has not been created. It ignores the qualifier.
func (ref functionRef) find(r *awsapi.Request) (*definition, error) {
	if err := ref.validate(); err != nil {
		return nil, err
	}
	all, err := readFunctions(r, ref.resource())
	if f := all.Find(ref.Key); f != nil && err == nil {
		return decode(f)
	}
	return nil, err
}

// load is like find, but fails if the function has not been created, or if the request expects another revision. A
// request that may change the function locks it first.
func (ref functionRef) load(r *awsapi.Request) (*definition, error) {
	if !r.HTTP.IsGet() {
		if err := r.LockResource(ref.resource()); err != nil {
			return nil, err
		}
	}
	d, err := ref.find(r)
	switch expected := cmp.Or(callOf(r).function.RevisionID, callOf(r).Query.Get("RevisionId")); {
	case err != nil:
		return nil, err
	case d == nil:
		return nil, ref.notFound(r)
	case expected != "" && expected != d.revisionID():
		return nil, errPrecondition.With("The Revision Id provided does not match the latest Revision Id. " +
			"Call the GetFunction API to retrieve the latest Revision Id.")
	}
	return d, nil
}

// checkQualifier fails unless the qualifier is absent, $LATEST, a version, or bound to a URL of its own.
func (ref functionRef) checkQualifier(r *awsapi.Request, d *definition) error {
	if ref.isLatest() || d.hasVersion(ref.qualifier) || hasURL(r, qualify(ref.Name, ref.qualifier), &d.Function) {
		return nil
	}
	return ref.notFound(r)
}

// loadLatest loads the request's function for an action that does not apply to versions.
func loadLatest(r *awsapi.Request) (*definition, error) {
	ref := refOf(r)
	if !ref.isLatest() {
		return nil, errInvalidParameter.With(r.Action.Name + " does not accept a qualifier. In Holdfast, versions are only numbers that permissions can name.")
	}
	return ref.load(r)
}

// save stores the function, and updates its revision. If another request has changed the function since it was loaded,
// the error restarts this request.
func (d *definition) save(r *awsapi.Request) error {
	text, err := json.Marshal(d.attributes)
	if err != nil {
		return err
	}
	if len(text) > maxAttributes {
		return errInvalidParameter.With(fmt.Sprintf("The function's configuration must not exceed %d bytes.", maxAttributes))
	}
	d.Attributes = string(text)
	stored, err := awsapi.Do[function.Function](r, lambda.PutFunction{Function: d.Function, Grows: d.Memory() > d.storedMemory})
	if hasCode(err, lambda.Stale) {
		return raftfsm.ErrOutdated
	}
	d.Revision = stored.Revision
	return err
}

// saveAndRespond is save for an action whose response does not contain the revision.
func (d *definition) saveAndRespond(r *awsapi.Request, status int, document any) error {
	if err := d.save(r); err != nil {
		return err
	}
	return respond(r, status, document)
}
