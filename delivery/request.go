package delivery

import (
	"time"

	"holdfast.internal/internal/pure/binding"
)

// Channel is the transport by which a message is delivered.
type Channel uint8

// The delivery channels. The comment on each describes the form of Request.Endpoint.
const (
	HTTP     Channel = iota + 1 // an http or https URL, optionally with credentials
	Function                    // the ARN of a Lambda function listed in Rules.Functions
	Mail                        // an email address
)

const traceHeader = "X-Amzn-Trace-Id"

// Request is one message for one endpoint.
type Request struct {
	Channel  Channel
	Endpoint string
	// Body is sent verbatim. It must never be modified: an endpoint can respond while Body is still being sent.
	Body []byte

	Type            string // Notification, SubscriptionConfirmation or UnsubscribeConfirmation
	MessageID       string
	TopicARN        string
	SubscriptionARN string // not sent to the endpoint in a SubscriptionConfirmation
	TraceID         string // optional; sent to an HTTP endpoint or a function as X-Amzn-Trace-Id

	Raw         bool   // HTTP only: Body is the message without the SNS envelope
	ContentType string // HTTP only: defaults to text/plain in UTF-8

	// Callee is for Function only: the function that Endpoint names. If it is zero, only an exact entry serves Endpoint.
	Callee binding.Callee

	UnknownIsPermanent bool // Function only: fail permanently if the function is not in Rules.Functions

	Subject    string    // Mail only: defaults to AWS's subject line
	SenderName string    // Mail only: the topic's DisplayName
	Time       time.Time // Mail only: when the message was published
}

// toldSubscription returns the subscription ARN to send to the endpoint, or "" in a request to confirm it.
func (r *Request) toldSubscription() string {
	if r.Type == "SubscriptionConfirmation" {
		return ""
	}
	return r.SubscriptionARN
}
