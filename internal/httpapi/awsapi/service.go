package awsapi

import (
	"strings"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/audit"
)

// Service is the AWS API of one service. Name and Actions are required, and so is at least one
// of Version, TargetPrefix and Claim. The zero value of every other field gives what most AWS services do.
type Service struct {
	// Name is the service's name in signatures, policies and the audit log.
	Name string
	// Actions is the result of the function Actions.
	Actions map[string]*Action

	// Claim takes a request by its head, before any protocol is considered, and supplies the format
	// of its body. It returns a nil Format for a request that is not the service's, and a nil
	// Action for an unknown one. It may be called more than once for a request.
	Claim func(h *fasthttp.RequestHeader) (*Action, Format)
	// TargetPrefix is how X-Amz-Target begins in the JSON protocol.
	TargetPrefix string
	// JSON11 gives its JSON responses the content type of version 1.1 of the protocol.
	JSON11 bool
	// Version and Namespace identify the service in the Query protocol.
	Version, Namespace string
	// MatchQuery adjusts how well a Query request matches the service.
	MatchQuery func(r *Request, m Match) Match
	// QueryAction replaces the function QueryAction.
	QueryAction func(r *Request) (*Action, error)
	// ClaimsUnparsed gives the service the requests that are signed for it and whose body is not parsed.
	ClaimsUnparsed bool
	// Bulk accepts request bodies that are compressed with gzip or have very many values, and limits
	// them to 1 MiB uncompressed. Such a request must be signed for the service if it is in the Query
	// protocol or access is enforced.
	Bulk bool

	// Global also accepts signatures for the partition's global region.
	Global bool
	// NetworkOnly keeps the service from Server.Call.
	NetworkOnly bool
	// RateExempt keeps its requests from counting against the rate quota of an account.
	RateExempt bool
	// ConditionKey returns the value of one of the service's own condition keys, given in lower case.
	ConditionKey func(r *Request, key string) string
	// Deny returns the error for a request that the policies do not allow.
	Deny func(r *Request, d Denial) error

	// Conditions replaces the common errors. An empty Message keeps the common one.
	Conditions map[Condition]Error
	// Code and Message make the response to a ServiceError. Message is called once for a request. It
	// reports false for an error type that is not the service's, which is then an internal error,
	// as is every ServiceError of a service without them.
	Code    func(code string) Error
	Message func(r *Request, err ServiceError) (string, bool)
	// AppendError appends the error document, and may set headers. Default: Request.AppendError.
	AppendError func(r *Request, buf []byte, e Error) []byte
	// QueryCompatible adds the x-amzn-query-error header to errors in other protocols than Query.
	QueryCompatible bool

	// AuditParameters adds scalar parameters to an audit event. It also sees the requests of other
	// services, since a request may not have reached the service that it was meant for.
	AuditParameters func(p Parameters)
	// AuditResources adds the lists and maps of one of the service's requests, and returns the
	// resources that it names. A bare name belongs to account.
	AuditResources func(r *Request, p Parameters, account string) []audit.Resource
	// AuditResults are the members of responses that are logged.
	AuditResults []string
}

// Action is one action of a service.
type Action struct {
	Name string
	Run  func(r *Request) error
	// Rule runs first while access is enforced. An action without one fails.
	Rule   Rule
	Output bool // its response has a document, even if there is nothing to say
	Open   bool // it may come unsigned, from a link that has a secret in it
	Data   bool // it is a data event in the audit log
	// ReadOnly actions may run twice, and their results are not audited. Get*, List* and Check* always are.
	ReadOnly bool

	permission string // its name in policies
}

// Actions indexes the actions of a service by name. To a policy, a batch is the action of its entries.
func Actions(service string, actions []Action) map[string]*Action {
	byName := make(map[string]*Action, len(actions))
	for _, a := range actions {
		a.permission = service + ":" + strings.TrimSuffix(a.Name, "Batch")
		a.ReadOnly = a.ReadOnly || strings.HasPrefix(a.Name, "Get") || strings.HasPrefix(a.Name, "List") || strings.HasPrefix(a.Name, "Check")
		byName[a.Name] = &a
	}
	return byName
}
