package resources

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/arns"
)

const functionsPath = "/2015-03-31/functions"

// existingFunction is the response to GetFunction.
type existingFunction struct {
	Configuration functionConfiguration
	Code          *struct{} // nil for an entry of the lambda setting whose function has not been created
	Concurrency   struct{ ReservedConcurrentExecutions *int }
	Tags          map[string]string
}

func (a *applier) functionARN(name string) string {
	return a.Scope.Function(arns.Key{Account: a.Account, Name: name})
}

// requireFunction returns a rejection if a declared function was rejected. The name may have a qualifier.
func (a *applier) requireFunction(name string) error {
	name, _, _ = strings.Cut(name, ":")
	return requireApplied(a.functions[name], "function", name)
}

func (a *applier) applyFunction(ctx context.Context, f *function, o *outcome) error {
	if err := cmp.Or(a.requireRole(f.role), a.requireDestination(f.deadLetter), a.requireDestination(f.onFailure)); err != nil {
		return err
	}
	want := f.resolve(a.Scope, a.Account)
	var have existingFunction
	read := func() (*existingFunction, error) {
		have = existingFunction{}
		if err := a.REST(ctx, http.MethodGet, functionsPath+"/"+f.name, nil, &have); err != nil || have.Code == nil {
			return nil, err
		}
		return &have, nil
	}
	create := func() error { return a.createFunction(ctx, f, want.functionConfiguration, &have) }
	created := o.created // by an attempt that was then throttled
	err := reconcile(a, o, read, create, func(*existingFunction) error { return nil })
	if o.created = o.created || created; err == nil && (!a.DryRun || !o.created) {
		err = a.updateFunction(ctx, f, o, &have, want)
	}
	o.done = err == nil
	return err
}

// createFunction keeps the timeout of an entry that it adopts, and records in have what it has created.
func (a *applier) createFunction(ctx context.Context, f *function, c functionConfiguration, have *existingFunction) error {
	c.Timeout = cmp.Or(c.Timeout, have.Configuration.Timeout, new(defaultTimeout))
	have.Configuration, have.Tags = c, f.tags
	code := map[string]string{"S3Bucket": "holdfast-resources", "S3Key": "none"} // required, but never fetched
	request := requestBody(jsonMembers(c), map[string]any{"FunctionName": f.name, "Code": code, "Tags": f.tags})
	return a.REST(ctx, http.MethodPost, functionsPath, request, nil)
}

// updateFunction changes the concurrency after the failure destinations, so that a released backlog finds the new ones.
func (a *applier) updateFunction(ctx context.Context, f *function, o *outcome, have *existingFunction, want functionSettings) error {
	if err := a.configureFunction(ctx, f, o, have.Configuration, want); err != nil {
		return err
	}
	if err := a.reserveConcurrency(ctx, f, o, have.Concurrency.ReservedConcurrentExecutions); err != nil {
		return err
	}
	if err := a.applyPermissions(ctx, f, o); err != nil {
		return err
	}
	return a.write(o, tagDifferences(have.Tags, f.tags), func() error {
		return a.REST(ctx, http.MethodPost, "/2017-03-31/tags/"+url.PathEscape(a.functionARN(f.name)), map[string]any{"Tags": f.tags}, nil)
	})
}

// configureFunction applies the configuration and the event invoke configuration. They take two requests, and in between
// the old OnFailure may be missing or denied to the new role. So the new one stands in as the dead-letter queue meanwhile.
func (a *applier) configureFunction(ctx context.Context, f *function, o *outcome, have functionConfiguration, want functionSettings) error {
	invokePath := "/2019-09-25/functions/" + f.name + "/event-invoke-config"
	var invoke invokeConfiguration
	if err := a.REST(ctx, http.MethodGet, invokePath, nil, &invoke); err != nil && !isNotFound(err) {
		return err
	}
	configure := func(c functionConfiguration) error {
		return a.REST(ctx, http.MethodPut, functionsPath+"/"+f.name+"/configuration", c, nil)
	}
	found, interim := differences(have.attributes(), want.functionConfiguration.attributes()), want.functionConfiguration
	if invoke.DestinationConfig != want.DestinationConfig && (have.Role != want.Role || have.DeadLetterConfig != want.DeadLetterConfig) {
		interim.DeadLetterConfig.TargetArn = cmp.Or(want.DeadLetterConfig.TargetArn, want.DestinationConfig.OnFailure.Destination)
	}
	if err := a.write(o, found, func() error { return configure(interim) }); err != nil {
		return err
	}
	err := a.write(o, allDifferences(invoke.attributes(), want.invokeConfiguration.attributes()), func() error {
		return a.REST(ctx, http.MethodPut, invokePath, want.invokeConfiguration, nil)
	})
	if err != nil || a.DryRun || interim == want.functionConfiguration {
		return err
	}
	return configure(want.functionConfiguration)
}

func (a *applier) reserveConcurrency(ctx context.Context, f *function, o *outcome, have *int) error {
	const member = "ReservedConcurrentExecutions"
	from, to := *cmp.Or(have, new(noReservation)), f.settings.ReservedConcurrentExecutions
	if to == nil || *to == from {
		return nil
	}
	return a.write(o, []Difference{{member, strconv.Itoa(from), strconv.Itoa(*to)}}, func() error {
		path := "/2017-10-31/functions/" + f.name + "/concurrency"
		if *to == noReservation {
			return a.REST(ctx, http.MethodDelete, path, nil, nil)
		}
		return a.REST(ctx, http.MethodPut, path, map[string]int{member: *to}, nil)
	})
}
