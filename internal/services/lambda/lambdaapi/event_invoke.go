package lambdaapi

import (
	"cmp"
	"fmt"
	"net/http"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/raftfsm/function"
)

// maxQualifiedEventInvoke bounds attributes.QualifiedEventInvoke.
const maxQualifiedEventInvoke = 20

// eventInvokeOptions holds the members of an event invoke configuration, in requests and responses.
type eventInvokeOptions struct {
	MaximumRetryAttempts, MaximumEventAgeInSeconds *int `json:",omitempty"`
	DestinationConfig                              struct{ OnSuccess, OnFailure destination }
}

func (o *eventInvokeOptions) checkLimits() error {
	var v violations
	v.between("maximumRetryAttempts", o.MaximumRetryAttempts, 0, 2)
	v.between("maximumEventAgeInSeconds", o.MaximumEventAgeInSeconds, 60, 21_600)
	v.length("destinationConfig.onFailure.destination", o.DestinationConfig.OnFailure.Destination, maxDestination)
	return v.err()
}

type destination struct {
	Destination string `json:",omitempty"`
}

func (d *definition) eventInvoke(ref functionRef) *function.EventInvoke {
	if ref.isLatest() {
		return d.EventInvoke
	}
	return d.QualifiedEventInvoke[ref.qualifier]
}

// setEventInvoke replaces a configuration, or removes it if c is nil. That of a version has no effect, but is stored
// because Terraform's Lambda module writes the same one for the function and for its current version.
func (d *definition) setEventInvoke(ref functionRef, c *function.EventInvoke) {
	switch {
	case ref.isLatest():
		d.EventInvoke = c
	case c == nil:
		delete(d.QualifiedEventInvoke, ref.qualifier)
	case d.QualifiedEventInvoke == nil:
		d.QualifiedEventInvoke = map[string]*function.EventInvoke{ref.qualifier: c}
	default:
		d.QualifiedEventInvoke[ref.qualifier] = c
	}
}

func eventInvokeResponse(r *awsapi.Request, d *definition, ref functionRef) any {
	c := d.eventInvoke(ref)
	options := eventInvokeOptions{MaximumRetryAttempts: c.MaxRetries, MaximumEventAgeInSeconds: c.MaxAgeSeconds}
	options.DestinationConfig.OnFailure.Destination = c.OnFailure
	return struct {
		FunctionARN  string  `json:"FunctionArn"`
		LastModified float64 // seconds since the Unix epoch
		eventInvokeOptions
	}{d.qualifiedARN(r, cmp.Or(ref.qualifier, latest)), float64(c.LastModified) / 1000, options}
}

func putFunctionEventInvokeConfig(r *awsapi.Request) error {
	in, ref := &callOf(r).function.eventInvokeOptions, refOf(r)
	onFailure := in.DestinationConfig.OnFailure.Destination
	if err := in.checkLimits(); err != nil {
		return err
	}
	if in.DestinationConfig.OnSuccess.Destination != "" {
		return errInvalidParameter.With("Holdfast does not support OnSuccess destinations. Remove it, and let the handler send its result.")
	}
	d, err := ref.load(r)
	if err != nil {
		return err
	}
	if err := ref.checkQualifier(r, d); err != nil {
		return err
	}
	if onFailure != "" {
		if err := d.checkDestination(r, onFailure, "The function execution role"); err != nil {
			return err
		}
	}
	d.setEventInvoke(ref, &function.EventInvoke{
		MaxRetries: in.MaximumRetryAttempts, MaxAgeSeconds: in.MaximumEventAgeInSeconds, OnFailure: onFailure, LastModified: r.State.Now(),
	})
	if len(d.QualifiedEventInvoke) > maxQualifiedEventInvoke {
		return errInvalidParameter.With(fmt.Sprintf("At most %d versions of a function can have an event invoke configuration. "+
			"Delete those of older versions.", maxQualifiedEventInvoke))
	}
	return d.saveAndRespond(r, http.StatusOK, eventInvokeResponse(r, d, ref))
}

// loadEventInvoke loads the function, which must have a configuration for the qualifier.
func loadEventInvoke(r *awsapi.Request, ref functionRef) (*definition, error) {
	d, err := ref.load(r)
	if err == nil && d.eventInvoke(ref) == nil {
		return nil, errNotFound.With("The function " + d.qualifiedARN(r, cmp.Or(ref.qualifier, latest)) + " doesn't have an EventInvokeConfig")
	}
	return d, err
}

func getFunctionEventInvokeConfig(r *awsapi.Request) error {
	ref := refOf(r)
	d, err := loadEventInvoke(r, ref)
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, eventInvokeResponse(r, d, ref))
}

func deleteFunctionEventInvokeConfig(r *awsapi.Request) error {
	ref := refOf(r)
	d, err := loadEventInvoke(r, ref)
	if err != nil {
		return err
	}
	d.setEventInvoke(ref, nil)
	return d.saveAndRespond(r, http.StatusNoContent, nil)
}
