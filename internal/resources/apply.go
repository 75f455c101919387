package resources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/lib/ctxtime"
)

const (
	// concurrency is the number of requests in flight. Writes that arrive together share an fsync.
	concurrency = 32

	// A throttled step is tried throttleAttempts times, throttlePause apart, on top of the SDK's retries.
	throttleAttempts = 5
	throttlePause    = time.Second
)

// Options configure Apply.
type Options struct {
	// DryRun reads the cluster and reports the changes without making them.
	DryRun bool
	// Progress, if set, is called after each step, by one goroutine at a time.
	Progress func(stage string, done, total int)
}

// applier is one run of Apply.
type applier struct {
	*awsclient.Clients
	Options

	// These maps are complete before the first step starts.
	outcomes  map[*resource]*outcome
	roles     map[string]*outcome
	functions map[string]*outcome
	queues    map[string]*outcome
	topics    map[string]*outcome
	buses     map[string]*outcome
	groups    map[string]*outcome

	subscribed map[string]func() (map[endpoint]string, error) // lists a topic's existing subscriptions; keyed by topic name

	managedPolicies     func() (iamList, error) // lists the policies that roles can attach
	requireAllFunctions func() error            // valid once the functions have been applied
}

// Apply creates and updates the resources of a file. A resource that the cluster rejects is listed in the
// report and does not stop the others. Any other failure, such as a lost connection or the loss of quorum,
// ends the run with an error, and the report covers what was done until then.
func Apply(ctx context.Context, clients *awsclient.Clients, file *File, options Options) (Report, error) {
	a := newApplier(ctx, clients, file, options)
	// Redrive policies get their own stage: the dead-letter queue must exist first, and references may form a cycle.
	redriven := slices.DeleteFunc(slices.Clone(file.queues), func(q *queue) bool { return !q.hasRedrivePolicy() })
	var err error
	for _, run := range []stage{
		newStage(a, "roles", file.roles, a.applyRole),
		newStage(a, "queues", file.queues, a.applyQueue),
		newStage(a, "redrive policies", redriven, a.applyRedrivePolicy),
		newStage(a, "topics", file.topics, a.applyTopic),
		// Functions come after their failure destinations, and before everything that invokes them.
		newStage(a, "functions", file.functions, a.applyFunction),
		newStage(a, "subscriptions", file.subscriptions, a.applySubscription),
		// Mappings come after redrive policies, so that no message is consumed before its queue has one.
		newStage(a, "event source mappings", file.mappings, a.applyMapping),
		// Alarms come after subscriptions, which must exist to receive the first notification.
		newStage(a, "alarms", file.alarms, a.applyAlarm),
		newStage(a, "buses", file.buses, a.applyBus),
		newStage(a, "rules", file.rules, a.applyRule),
		newStage(a, "schedule groups", file.groups, a.applyGroup),
		// Schedules are created last, because a schedule can fire immediately.
		newStage(a, "schedules", file.schedules, a.applySchedule),
		newStage(a, "old grants", file.roles, a.removeOldGrants),
	} {
		if err = run(ctx); err != nil {
			break
		}
	}
	report := Report{Changes: []Change{}, Rejected: []Problem{}, Warnings: append([]Problem{}, file.warnings...)}
	report.Warnings = append(report.Warnings, a.placeholderWarnings(ctx, file)...)
	report.Remaining = &File{
		roles:         remaining(a, &report, file.roles),
		queues:        remaining(a, &report, file.queues),
		topics:        remaining(a, &report, file.topics),
		functions:     remaining(a, &report, file.functions),
		subscriptions: remaining(a, &report, file.subscriptions),
		mappings:      remaining(a, &report, file.mappings),
		alarms:        remaining(a, &report, file.alarms),
		buses:         remaining(a, &report, file.buses),
		rules:         remaining(a, &report, file.rules),
		groups:        remaining(a, &report, file.groups),
		schedules:     remaining(a, &report, file.schedules),
	}
	return report, err
}

func newApplier(ctx context.Context, clients *awsclient.Clients, file *File, options Options) *applier {
	listSenders := untilSuccess(func() (map[string][]string, error) { return clients.ListSenders(ctx) })
	caching := *clients
	caching.Senders = func(_ context.Context, queue string) ([]string, error) {
		senders, err := listSenders()
		return senders[clients.QueueARN(queue)], err
	}
	a := &applier{
		Clients: &caching, Options: options, outcomes: map[*resource]*outcome{}, queues: map[string]*outcome{},
		topics: map[string]*outcome{}, buses: map[string]*outcome{}, groups: map[string]*outcome{},
		roles: map[string]*outcome{}, functions: map[string]*outcome{}, subscribed: map[string]func() (map[endpoint]string, error){},
	}
	a.managedPolicies = untilSuccess(func() (iamList, error) { return a.listIAM(ctx, "ListPolicies", nil) })
	a.requireAllFunctions = sync.OnceValue(func() (err error) {
		for _, f := range file.functions {
			err = cmp.Or(err, a.requireFunction(f.name))
		}
		return err
	})
	for _, r := range file.all() {
		a.outcomes[r] = &outcome{}
	}
	for _, r := range file.roles {
		a.roles[r.name] = a.outcomes[&r.resource]
	}
	for _, q := range file.queues {
		a.queues[q.name] = a.outcomes[&q.resource]
	}
	for _, t := range file.topics {
		a.topics[t.name] = a.outcomes[&t.resource]
	}
	for _, f := range file.functions {
		a.functions[f.name] = a.outcomes[&f.resource]
	}
	for _, b := range file.buses {
		a.buses[b.name] = a.outcomes[&b.resource]
	}
	for _, g := range file.groups {
		a.groups[g.name] = a.outcomes[&g.resource]
	}
	for _, s := range file.subscriptions {
		if a.subscribed[s.topic] == nil {
			a.subscribed[s.topic] = untilSuccess(func() (map[endpoint]string, error) { return a.listSubscriptions(ctx, s.topic) })
		}
	}
	return a
}

// untilSuccess is sync.OnceValues, except that it does not remember an error.
func untilSuccess[T any](f func() (T, error)) func() (T, error) {
	var (
		mu    sync.Mutex
		value T
		known bool
	)
	return func() (_ T, err error) {
		mu.Lock()
		defer mu.Unlock()
		if !known {
			value, err = f()
			known = err == nil
		}
		return value, err
	}
}

// declared is a resource of any kind.
type declared interface{ common() *resource }

func (r *resource) common() *resource { return r }

func remaining[R declared](a *applier, report *Report, all []R) (left []R) {
	for _, r := range all {
		if !report.add(r.common(), a.outcomes[r.common()]) {
			left = append(left, r)
		}
	}
	return left
}

// stage applies one step to all resources of a kind.
type stage func(context.Context) error

func newStage[R declared](a *applier, name string, all []R, step func(context.Context, R, *outcome) error) stage {
	return func(ctx context.Context) error { return runStage(ctx, a, name, all, step) }
}

// runStage runs a step for each resource that has not been rejected. It stops at the first error that is not a rejection.
func runStage[R declared](ctx context.Context, a *applier, stage string, all []R, step func(context.Context, R, *outcome) error) error {
	var (
		mu         sync.Mutex
		next, done int
		failure    error
		workers    sync.WaitGroup
	)
	work := func() {
		mu.Lock()
		defer mu.Unlock()
		for failure == nil && next < len(all) {
			r := all[next]
			next++
			mu.Unlock()
			o := a.outcomes[r.common()]
			err := runStep(ctx, o, func() error { return step(ctx, r, o) })
			mu.Lock()
			if done++; err != nil && failure == nil {
				failure = fmt.Errorf("%s: %w", r.common().label, awsclient.Cause(err))
			} else if a.Progress != nil {
				a.Progress(stage, done, len(all))
			}
		}
	}
	for range min(concurrency, len(all)) {
		workers.Go(work)
	}
	workers.Wait()
	return failure
}

// runStep records a rejection in the outcome, and returns any other error.
func runStep(ctx context.Context, o *outcome, step func() error) error {
	if o.rejection != "" {
		return nil
	}
	err := step()
	for attempt := 1; isThrottled(err) && attempt < throttleAttempts; attempt++ {
		if !ctxtime.Sleep(ctx, throttlePause) {
			return ctx.Err()
		}
		err = step()
	}
	if isRejection(err) {
		o.rejection = awsclient.Cause(err).Error()
		return nil
	}
	return err
}

// rejectionError rejects one resource for a reason that this package found, rather than the API.
type rejectionError string

func (e rejectionError) Error() string { return string(e) }

// isRejection reports whether an error is about one resource, so that repeating the request would not help.
func isRejection(err error) bool {
	if _, ok := errors.AsType[rejectionError](err); ok {
		return true
	}
	response, ok := errors.AsType[*smithyhttp.ResponseError](err)
	return ok && errorCode(err) != "" && response.HTTPStatusCode() < http.StatusInternalServerError && !isThrottled(err)
}

func isThrottled(err error) bool {
	return slices.Contains([]string{"RequestThrottled", "Throttled", "Throttling", "ThrottlingException", "TooManyRequestsException"}, errorCode(err))
}

// errorCode returns the API error code of err, or "" if err is not from the API.
func errorCode(err error) string {
	if api, ok := errors.AsType[smithy.APIError](err); ok {
		return api.ErrorCode()
	}
	return ""
}

// ignoreCode returns nil if err has the API error code, and otherwise err.
func ignoreCode(err error, code string) error {
	if code != "" && errorCode(err) == code {
		return nil
	}
	return err
}

func is[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// write calls change if there are differences, and then records them in o. A dry run only records them.
func (a *applier) write(o *outcome, found []Difference, change func() error) error {
	if len(found) == 0 {
		return nil
	}
	if !a.DryRun {
		if err := change(); err != nil {
			return err
		}
	}
	o.differences = append(o.differences, found...)
	return nil
}

// requireApplied returns a rejection if the dependency with outcome o was rejected. o is nil if an earlier run applied
// the dependency.
func requireApplied(o *outcome, kind, name string) error {
	if o != nil && o.rejection != "" {
		return rejectionError(fmt.Sprintf("skipped because %s %s was rejected", kind, name))
	}
	return nil
}
