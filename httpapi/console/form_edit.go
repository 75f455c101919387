package console

import (
	"context"
	"net/http"

	"holdfast.internal/trouble"
)

// objectReader reads a definition from the API.
type objectReader func(context.Context, *api) (awsObject, error)

// objectWriter replaces a definition.
type objectWriter func(context.Context, *api, awsObject) error

// readToShow reads what a form shows. It returns nil for a submission, which carries all values and would lose them if
// the read failed.
func (v *request) readToShow(a *api, read objectReader) (awsObject, error) {
	if v.httpRequest.Method == http.MethodPost {
		return nil, nil
	}
	switch o, err := read(v.httpRequest.Context(), a); {
	case isMissing(err): // EventBridge responds with 400
		return nil, refusef(http.StatusNotFound, "%s", a.routeError(err).Text)
	case err != nil:
		return nil, a.routeError(err)
	default:
		return o, nil
	}
}

// objectEdit describes how a form edits a definition.
type objectEdit struct {
	noun  string
	next  trouble.Subject // the page to go to afterwards
	read  objectReader
	write objectWriter
	// These are needed only if the fields are not all members of the definition.
	values func(*api, awsObject) map[string]string
	change func(*api, awsObject) error
}

// serveEdit shows the form or applies its changes to the definition as it is then. That keeps other people's changes,
// and fails if the resource has been deleted.
func (f *resourceForm) serveEdit(v *request, e objectEdit) error {
	if e.values == nil {
		e.values = func(a *api, o awsObject) map[string]string { return o.fieldValues(a, f.Groups) }
	}
	if e.change == nil {
		e.change = func(a *api, o awsObject) error { return f.overlay(a, o, f.Groups) }
	}
	ctx, a := v.httpRequest.Context(), v.api(f.Account)
	shown, err := v.readToShow(a, e.read)
	if err != nil {
		return err
	}
	f.load(v, e.values(a, shown))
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
