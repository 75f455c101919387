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
	// Actions holds the service's actions by name. Build it with the function Actions.
	Actions map[string]*Action

	// Claim lets the service take a request based on its request line and headers, before any protocol is considered.
	// It returns the body's Format, or nil if the request is not for this service. The Action is nil if unknown. Claim
	// may be called more than once for a request.
	Claim func(h *fasthttp.RequestHeader) (*Action, Format)
	// TargetPrefix is the prefix of the X-Amz-Target header in the JSON protocol.
	TargetPrefix string
	// JSON11 makes JSON responses use the content type of protocol version 1.1.
	JSON11 bool
	// Version and Namespace identify the service in the Query protocol.
	Version, Namespace string
	// MatchQuery adjusts how well a Query request matches the service.
	MatchQuery func(r *Request, m Match) Match
	// QueryAction, if set, finds the action of a Query request in place of the package's QueryAction function.
	QueryAction func(r *Request) (*Action, error)
	// ClaimsUnparsed routes a request whose body is not parsed to this service if it is signed for this service.
	ClaimsUnparsed bool
	// Bulk accepts request bodies that are compressed with gzip or have very many values, and limits
	// them to 1 MiB uncompressed. Such a request must be signed for the service if it is in the Query
	// protocol or access is enforced.
	Bulk bool

	// Global also accepts signatures for the partition's global region.
	Global bool
	// NetworkOnly makes the service unavailable through Server.Call.
	NetworkOnly bool
	// RateExempt exempts the service's requests from account rate quotas.
	RateExempt bool
	// ConditionKey returns the value of one of the service's own condition keys, given in lower case.
	ConditionKey func(r *Request, key string) string
	// Deny returns the error for a request that the policies do not allow.
	Deny func(r *Request, d Denial) error

	// Conditions overrides the common errors for this service. An empty Message keeps the common message.
	Conditions map[Condition]Error
	// Code and Message build the response to a ServiceError. Message is called once per request, and returns false for
	// an error type of another service. That error becomes an internal error, as does every ServiceError if Code and
	// Message are nil.
	Code    func(code string) Error
	Message func(r *Request, err ServiceError) (string, bool)
	// AppendError appends the error document, and may set headers. Default: Request.AppendError.
	AppendError func(r *Request, buf []byte, e Error) []byte
	// QueryCompatible adds the x-amzn-query-error header to errors in other protocols than Query.
	QueryCompatible bool

	// AuditParameters adds scalar parameters to an audit event. It also sees the requests of other
	// services, since a request may not have reached the service that it was meant for.
	AuditParameters func(p Parameters)
	// AuditResources adds the list and map parameters of the service's own requests to an audit event, and returns the
	// resources that the request names. A name without an account belongs to account.
	AuditResources func(r *Request, p Parameters, account string) []audit.Resource
	// AuditResults lists the response members that are written to the audit log.
	AuditResults []string
}

// Action is one action of a service.
type Action struct {
	Name string
	Run  func(r *Request) error
	// Rule authorizes the request before Run if access is enforced. An action without a Rule then fails.
	Rule   Rule
	Output bool // the response has a result document, even if it is empty
	Open   bool // may be called unsigned, through a link that contains a secret
	Data   bool // the audit log records the action as a data event
	// ReadOnly actions may run twice, and their results are not audited. Implied for Get*, List* and Check*.
	ReadOnly bool
	// OwnCredential actions are unsigned, and verify a credential in their parameters. Up to verifyRate, a valid one
	// passes even while other requests from the client's address are throttled. See Request.RejectCredential.
	OwnCredential bool
	// Upload is the path of a base64 member of the JSON body that may be very large. It is hashed and then replaced with
	// an empty string; see Request.Upload.
	Upload []string
	// InProcess makes the action available through Server.Call although its service is NetworkOnly.
	InProcess bool

	permission string // the action's name in policies
}

// Actions indexes a service's actions by name. In policies, a batch action has the name of its single form.
func Actions(service string, actions []Action) map[string]*Action {
	byName := make(map[string]*Action, len(actions))
	for _, a := range actions {
		a.permission = service + ":" + strings.TrimSuffix(a.Name, "Batch")
		a.ReadOnly = a.ReadOnly || strings.HasPrefix(a.Name, "Get") || strings.HasPrefix(a.Name, "List") || strings.HasPrefix(a.Name, "Check")
		byName[a.Name] = &a
	}
	return byName
}
