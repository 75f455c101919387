// Package adminapi is the interface between the admin port (httpapi/admin) and the services that add
// routes, metrics and findings to it. A service is a function in admin.Config.Services.
//
// Before a handler runs, the port has authenticated the caller, applied the route's Rule and limits,
// and required a JSON content type of a POST. It audits every change, sensitive read and denial.
// The port does not pass on the node: a service closes over whatever it reads its state from.
package adminapi

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"holdfast.internal/cluster"
	"holdfast.internal/policy"
	"holdfast.internal/trouble"
)

// Service returns what one service adds to a port. It is called once for each port.
type Service func(Port) Part

// Part is the admin part of a service. Every field is optional.
type Part struct {
	Routes    []Route
	Resources []ResourceType
	// FindARN returns the service's resource with an ARN, or nil. A policy check needs its tags.
	FindARN func(arn string) *policy.Resource
	// Collect sends the service's metrics, like a prometheus.Collector. Scrapes can overlap.
	Collect func(out chan<- prometheus.Metric, scrape Scrape)
	// Facts adds what findings are derived from, or appends ready-made findings to facts.Problems.
	// It must be safe for concurrent use.
	Facts func(facts *trouble.Facts)
	// Start is called once the port has the parts of all services. Port.Findings must not be called earlier.
	Start func()
}

// ResourceType is something that rules and findings can be about, such as a queue. Only the
// operator may use the routes, or read the details of the findings, of an undeclared type.
type ResourceType struct {
	Type trouble.SubjectType
	// Lookup returns the ARN and tags on which policies are evaluated, even if the resource does not exist.
	Lookup func(account, name string) *policy.Resource
	// TokenDenial, if set, replaces the details of findings for a token with scope read.
	TokenDenial string
	// Metric, if set, names a gauge of the findings, with the labels account, kind and Type.
	Metric, MetricHelp string
	// MetricLabel, if set, replaces the label Type, so that types can share a gauge.
	MetricLabel string
}

// Scrape is what the port has read once for all services.
type Scrape struct {
	Status  *cluster.Status
	Metrics *cluster.Metrics
	Leader  bool
	Limit   int // of the resources of one type that have their own series
}

// Port is what handlers need of the admin port.
type Port interface {
	// WhenReady wraps a handler that reads local state, which may be stale unless the node is ready.
	WhenReady(http.HandlerFunc) http.HandlerFunc
	// Sees reports whether the caller may see an account. A list must omit all other accounts.
	Sees(r *http.Request, account string) bool
	// Lists reports whether a list may include a resource: the caller sees its account, and no policy
	// explicitly denies it ActionRead on the resource.
	Lists(r *http.Request, resource Target) bool
	// Allows reports whether the caller also satisfies another rule, for parts of a response that need more.
	Allows(r *http.Request, rule Rule) bool
	// Findings returns the critical findings and warnings of the whole cluster, without texts and commands.
	// They are incomplete unless this node is ready and every member has reported its own.
	Findings(ctx context.Context) (findings []trouble.Finding, complete bool)
	// Decode reads the JSON request body into v.
	Decode(r *http.Request, v any) error
	// Respond writes a JSON response.
	Respond(w http.ResponseWriter, v any)
	// Reject writes an error response.
	Reject(w http.ResponseWriter, status int, message string)
	// Fail writes the response for an error of Decode, or of the cluster.
	Fail(w http.ResponseWriter, err error)
}
