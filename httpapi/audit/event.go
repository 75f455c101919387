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
	Source       string         `json:"eventSource"` // sqs.amazonaws.com and the like, or OwnSource
	Name         string         `json:"eventName"`
	Identity     Identity       `json:"userIdentity"`
	Region       string         `json:"awsRegion,omitempty"`
	Address      string         `json:"sourceIPAddress,omitempty"` // without a port
	UserAgent    string         `json:"userAgent,omitempty"`
	ErrorCode    string         `json:"errorCode,omitempty"` // empty: it succeeded
	ErrorMessage string         `json:"errorMessage,omitempty"`
	Request      map[string]any `json:"requestParameters"` // of texts, numbers, truth values, []string and such maps
	Response     map[string]any `json:"responseElements"`  // likewise
	RequestID    string         `json:"requestID,omitempty"`
	ReadOnly     bool           `json:"readOnly"`
	Resources    []Resource     `json:"resources,omitempty"`
	Account      string         `json:"recipientAccountId,omitempty"` // that owns what was asked for
	Data         bool           `json:"-"`                            // it is about messages
}

// OwnSource is the source of events that are no action of AWS.
const OwnSource = "holdfast"

// Hidden stands for a value that the log must not have.
const Hidden = "HIDDEN_DUE_TO_SECURITY_REASONS"

// Identity is who asked.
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

// The kinds of identities. CloudTrail has all but Operator.
const (
	IAMUser    IdentityType = "IAMUser"
	Root       IdentityType = "Root"
	AWSAccount IdentityType = "AWSAccount" // named by a signature that was not verified
	AWSService IdentityType = "AWSService" // the node itself
	Operator   IdentityType = "Operator"   // let in by the admin port for a token, or for where it called from
	Unknown    IdentityType = "Unknown"
)

// Resource is what a request was about.
type Resource struct {
	ARN     string `json:"ARN"`
	Account string `json:"accountId"`
	Type    string `json:"type"` // such as AWS::SQS::Queue
}

// record is an event as it is written.
type record struct {
	Version string `json:"eventVersion"`
	Event
	ID       string `json:"eventID"`
	Type     string `json:"eventType"`
	Category string `json:"eventCategory"`
}

// Bounds of what a client can bring into the log, in bytes.
const (
	maxRemark = 1 << 10 // user agent and error message, as in CloudTrail
	maxValue  = 32 << 10
	maxLine   = 100 << 10
)

// line encodes an event. One that is too long keeps its short texts, so that padding
// does not hide what a request has named.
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
		line, _ = json.Marshal(&r) // only the maps can hold what JSON cannot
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

// userInfo reaches to the last @, since people leave slashes, blanks and @ in passwords
// unescaped. In a JSON document it stays within one string.
var userInfo = regexp.MustCompile(`://[^"]*@`)

// urlQuery is where the URL of a function may have its key.
var urlQuery = regexp.MustCompile(`(://[^"\s?]*\?)[^"\s]+`)

func cleanText(text string, limit int) string {
	text = userInfo.ReplaceAllLiteralString(text, "://****@")
	text = urlQuery.ReplaceAllString(text, "${1}****")
	if len(text) > limit {
		return text[:limit] + "…"
	}
	return text
}
