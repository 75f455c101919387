package lambdaapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/binding"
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
	if isBound(r, ref.Name, false) && ref.isLatest() {
		message += ". It has a URL, but this action also needs CreateFunction."
	}
	return errNotFound.With(message)
}

// isBound reports whether the lambda setting has a URL for a function of the caller. Call it after a read, which brings
// the settings up to date.
func isBound(r *awsapi.Request, name string, created bool) bool {
	_, found := binding.Parse(r.State.Settings().Delivery.Functions).Resolve(binding.Query{
		Account: r.Caller.Account, Name: name, Created: created, Isolated: r.Enforced() && r.Caller.Account != r.Settings.Account,
	})
	return found
}

// readFunctions is a linearizable read of all functions. The request must be authorized for the resource.
func readFunctions(r *awsapi.Request, resource raftfsm.ResourceKey) (all function.List, err error) {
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

// load is like find, but fails if the function has not been created, or if the request expects another revision.
func (ref functionRef) load(r *awsapi.Request) (*definition, error) {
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
	if ref.isLatest() || d.hasVersion(ref.qualifier) || isBound(r, qualify(ref.Name, ref.qualifier), true) {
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
