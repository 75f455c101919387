package audit

import (
	"encoding/json"
	"regexp"
	"time"

	"holdfast.internal/httpapi/wire"
)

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
	IAMUser    IdentityType = "IAMUser"
	Root       IdentityType = "Root"
	AWSAccount IdentityType = "AWSAccount" // an account named by a signature that was not verified
	AWSService IdentityType = "AWSService" // the node itself
	Operator   IdentityType = "Operator"   // an admin port caller authorized by a token or by its source address
	Unknown    IdentityType = "Unknown"
)

// Resource is a resource that a request operated on.
type Resource struct {
	ARN     string `json:"ARN"`
	Account string `json:"accountId"`
	Type    string `json:"type"` // such as AWS::SQS::Queue
}

// record is the JSON form of an event in the log.
type record struct {
	Version string `json:"eventVersion"`
	Event
	ID       string `json:"eventID"`
	Type     string `json:"eventType"`
	Category string `json:"eventCategory"`
}

// Size limits, in bytes, on client-controlled data in the log.
const (
	maxRemark = 1 << 10 // limit for the user agent and the error message, as in CloudTrail
	maxValue  = 32 << 10
	maxLine   = 100 << 10
)

// line encodes the event as one JSON line. An oversized event keeps its short string parameters, so that a client
// cannot hide the resources it named by padding the request.
func (e *Event) line() []byte {
	r := record{Version: "1.09", Event: *e, ID: string(wire.AppendUUID(nil, wire.RandomUUID())), Type: "AwsApiCall", Category: "Management"}
	if e.Data {
		r.Category = "Data"
	}
	if e.Identity.Type == AWSService {
		r.Type = "AwsServiceEvent"
	}
	r.Time = e.Time.UTC().Truncate(time.Second)
	r.UserAgent, r.ErrorMessage = cleanText(e.UserAgent, maxRemark), cleanText(e.ErrorMessage, maxRemark)
	r.Request, r.Response = cleanMap(e.Request), cleanMap(e.Response)
	line, err := json.Marshal(&r)
	if err != nil || len(line) > maxLine {
		r.Request, r.Response = shortTexts(r.Request), shortTexts(r.Response)
		line, _ = json.Marshal(&r) // cannot fail: only the maps could hold unencodable values
	}
	return append(line, '\n')
}

func shortTexts(values map[string]any) map[string]any {
	short := map[string]any{}
	for name, value := range values {
		if text, ok := value.(string); ok && len(text) <= maxRemark {
			short[name] = text
		} else {
			short["omitted"] = true
		}
	}
	return short
}

func cleanMap(values map[string]any) map[string]any {
	if len(values) == 0 {
		return nil
	}
	clean := make(map[string]any, len(values))
	for name, value := range values {
		switch v := value.(type) {
		case string:
			value = cleanText(v, maxValue)
		case []string:
			texts := make([]string, len(v))
			for i := range v {
				texts[i] = cleanText(v[i], maxValue)
			}
			value = texts
		case map[string]any:
			value = cleanMap(v)
		}
		clean[name] = value
	}
	return clean
}

// userInfo matches the credentials in a URL. It extends to the last @, because people leave slashes, spaces and @
// unescaped in passwords. It stops at a quote, so in a JSON document it stays within one string.
var userInfo = regexp.MustCompile(`://[^"]*@`)

// urlQuery matches the query string of a URL, where a function URL may carry its secret key.
var urlQuery = regexp.MustCompile(`(://[^"\s?]*\?)[^"\s]+`)

func cleanText(text string, limit int) string {
	text = userInfo.ReplaceAllLiteralString(text, "://****@")
	text = urlQuery.ReplaceAllString(text, "${1}****")
	if len(text) > limit {
		return text[:limit] + "…"
	}
	return text
}
