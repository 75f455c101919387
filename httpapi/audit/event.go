package audit

import "time"

// Event is one request and its outcome (CloudTrail user guide, "Record contents").
type Event struct {
	Time         time.Time      `json:"eventTime"`
	Source       string         `json:"eventSource"` // a service such as sqs.amazonaws.com, or OwnSource
	Name         string         `json:"eventName"`
	Identity     Identity       `json:"userIdentity"`
	Region       string         `json:"awsRegion,omitempty"`
	Address      string         `json:"sourceIPAddress,omitempty"` // client IP address, without a port
	UserAgent    string         `json:"userAgent,omitempty"`
	ErrorCode    string         `json:"errorCode,omitempty"` // empty on success
	ErrorMessage string         `json:"errorMessage,omitempty"`
	Request      map[string]any `json:"requestParameters"` // values are strings, numbers, booleans, []string or nested maps
	Response     map[string]any `json:"responseElements"`  // same value types as Request
	RequestID    string         `json:"requestID,omitempty"`
	ReadOnly     bool           `json:"readOnly"`
	Resources    []Resource     `json:"resources,omitempty"`
	Account      string         `json:"recipientAccountId,omitempty"` // account that owns the requested resource
	Data         bool           `json:"-"`                            // true for a data event, that is, an operation on messages
}

// OwnSource is the source of events that do not correspond to an AWS action.
const OwnSource = "holdfast"

// Hidden replaces a value that must not appear in the log.
const Hidden = "HIDDEN_DUE_TO_SECURITY_REASONS"

// Identity describes the caller of a request.
type Identity struct {
	Type        IdentityType `json:"type"`
	PrincipalID string       `json:"principalId,omitempty"`
	ARN         string       `json:"arn,omitempty"`
	Account     string       `json:"accountId,omitempty"`
	KeyID       string       `json:"accessKeyId,omitempty"`
	UserName    string       `json:"userName,omitempty"`
}

// IdentityType is the kind of an Identity.
type IdentityType string

// The identity types. All except Operator also exist in CloudTrail.
const (
	IAMUser     IdentityType = "IAMUser"
	AssumedRole IdentityType = "AssumedRole" // a session of a role
	Root        IdentityType = "Root"
	AWSAccount  IdentityType = "AWSAccount" // an account named by a signature that was not verified
	AWSService  IdentityType = "AWSService" // the node itself
	Operator    IdentityType = "Operator"   // an admin port caller authorized by a token or by its source address
	Unknown     IdentityType = "Unknown"
)

// Resource is a resource that a request operated on.
type Resource struct {
	ARN     string `json:"ARN"`
	Account string `json:"accountId"`
	Type    string `json:"type"` // such as AWS::SQS::Queue
}
