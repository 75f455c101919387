// Package adminapi is the interface between the admin port (httpapi/admin) and the services that add
// routes, metrics, findings and parts of the flow map to it. A service is a function in admin.Config.Services.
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
	"holdfast.internal/internal/trouble/flow"
	"holdfast.internal/policy"
	"holdfast.internal/trouble"
)

// Service returns what one service adds to a port. It is called once for each port.
type Service func(Port) Part

// Part is what one service adds to the admin port. Every field is optional.
type Part struct {
	Routes    []Route
	Resources []ResourceType
	// FindARN returns the service's resource with the given ARN, or nil. Policy checks need the resource's tags.
	FindARN func(arn string) *policy.Resource
	// Collect sends the service's metrics, like a prometheus.Collector. Scrapes can overlap.
	Collect func(out chan<- prometheus.Metric, scrape Scrape)
	// Facts adds the service's input for deriving findings, or appends finished findings to facts.Problems. It must be
	// safe for concurrent use.
	Facts func(facts *trouble.Facts)
	// Flow adds the service's boxes and arrows to the flow map, for all accounts. facts are those of all services, and
	// must not be modified.
	Flow func(b *flow.Builder, facts *trouble.Facts)
	// Denied lists, each as a DeniedDelivery, what enforcing access would stop, other than targets. It is called while
	// access is open, with the facts of all services.
	Denied func(facts *trouble.Facts) []string
	// Start is called once the port has the parts of all services. Port.Findings must not be called earlier.
	Start func()
}

// ResourceType declares a type of resource, such as a queue, that rules and findings can refer to. For an undeclared
// type, only the operator may use the routes or read the details of findings.
type ResourceType struct {
	Type trouble.SubjectType
	// Lookup returns the ARN and tags on which policies are evaluated, even if the resource does not exist.
	Lookup func(account, name string) *policy.Resource
	// TokenDenial, if set, is shown instead of a finding's details to a token with the read scope.
	TokenDenial string
	// Metric, if set, names a gauge of findings whose labels are "account", "kind" and the value of Type.
	Metric, MetricHelp string
	// MetricLabel, if set, is the label name to use instead of Type, so that several types can share a gauge.
	MetricLabel string
}

// Scrape holds the data that the port reads once per Prometheus scrape and shares with all services.
type Scrape struct {
	Status  *cluster.Status
	Metrics *cluster.Metrics
	Leader  bool
	Limit   int // maximum number of resources per type that get their own series
}

// Port is the part of the admin port that a service's handlers may use.
type Port interface {
	// WhenReady wraps a handler that reads local state, which may be stale on a node that is not ready. Such a node
	// rejects the request unless it has the parameter stale=true.
	WhenReady(http.HandlerFunc) http.HandlerFunc
	// Sees reports whether the caller may see an account. A list must omit all other accounts.
	Sees(r *http.Request, account string) bool
	// Lists reports whether a list may include a resource: the caller may see its account, and no policy explicitly
	// denies the caller ActionRead on the resource.
	Lists(r *http.Request, resource Target) bool
	// Allows reports whether the caller also satisfies another rule, for parts of a response that need more
	// permissions.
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
	// Fail writes the error response for an error returned by Decode or by the cluster.
	Fail(w http.ResponseWriter, err error)
}

// DeniedDelivery describes a delivery between two ARNs that enforcing access would stop.
func DeniedDelivery(from, to, cause string) string { return from + " to " + to + ": " + cause }
