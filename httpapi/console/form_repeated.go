package console

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// Without scripts, a double click submits a form twice, and the browser shows the response to the second request. That
// request must do no harm, and must report the success of the first.

// blocksForm reports whether a failure to read a resource keeps its form from being served. A submission goes on to the
// API, which may have deleted the resource for the first request.
func (v *request) blocksForm(err error) bool {
	return err != nil && (v.httpRequest.Method != http.MethodPost || errors.Is(err, errNoPage))
}

// unlessMissing lets a repeated deletion succeed.
func unlessMissing(err error) error {
	if isMissing(err) {
		return nil
	}
	return err
}

// unlessRepeated drops a conflict if done confirms that the first request has made the change.
func (a *api) unlessRepeated(err error, done func() bool) error {
	if err == nil {
		return nil
	}
	problem := a.routeError(err) // before done sends another request
	if hasErrorCode(err, "ResourceInUseException", "ResourceConflictException", "ResourceAlreadyExistsException") && done() {
		return nil
	}
	if hasErrorCode(err, "ResourceInUseException") {
		problem.Text += " Try again when its previous change has finished."
	}
	return problem
}

// openedBefore reports whether a form from loadCreation was opened before a resource was created.
func (f *resourceForm) openedBefore(createdMS int64) bool {
	opened, _ := strconv.ParseInt(f.Hidden["opened"], 10, 64)
	return createdMS > opened
}

// confirmContents records in a confirmation what is deleted along with the resource. It returns the error for a
// submission whose page lacked any of that. It must follow load. The keys must not contain spaces.
func (f *resourceForm) confirmContents(v *request, noun string, keys []string) error {
	name := noun + "s"
	if f.Hidden == nil {
		f.Hidden = map[string]string{}
	}
	f.Hidden[name] = strings.Join(keys, " ")
	confirmed := strings.Fields(v.httpRequest.PostFormValue(name))
	if slices.ContainsFunc(keys, func(key string) bool { return !slices.Contains(confirmed, key) }) {
		return refusef(http.StatusConflict, "the %ss have changed since this page was loaded, and would be deleted too; review the page and confirm again", noun)
	}
	return nil
}

// newObject describes how to create a resource with an action that would also replace an existing one.
type newObject struct {
	read         objectReader
	write        objectWriter
	identity     func(awsObject) any // what is equal after a double click
	field, taken string              // the field with the name, and the error if another resource has that name
}

func (f *resourceForm) putNew(ctx context.Context, a *api, wanted awsObject, n newObject) error {
	switch existing, err := n.read(ctx, a); {
	case isMissing(err):
		return n.write(ctx, a, wanted)
	case err != nil:
		return err
	case contentKey(n.identity(existing)) != contentKey(n.identity(wanted)):
		return f.blame(n.field, refusef(http.StatusConflict, "%s", n.taken))
	}
	return nil
}
