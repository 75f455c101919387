package delivery

import "time"

// Channel is the way a message goes.
type Channel uint8

// The channels, with what Request.Endpoint is for each.
const (
	HTTP     Channel = iota + 1 // a URL with http or https, perhaps with credentials
	Function                    // the ARN of a Lambda function that Rules.Functions names
	Mail                        // a mail address
)

// Request is one message for one endpoint.
type Request struct {
	Channel  Channel
	Endpoint string
	// Body is sent as it is. It must never change: an endpoint can answer before it has been written.
	Body []byte

	Type            string // Notification, SubscriptionConfirmation or UnsubscribeConfirmation
	MessageID       string
	TopicARN        string
	SubscriptionARN string // not told in a SubscriptionConfirmation

	Raw         bool   // HTTP: Body is the message without an envelope
	ContentType string // HTTP; empty: text/plain in UTF-8

	UnknownIsPermanent bool // Function: one that Rules.Functions does not name is a permanent failure

	Subject    string    // Mail; empty: that of AWS
	SenderName string    // Mail: the topic's DisplayName
	Time       time.Time // Mail: of the publish
}

// toldSubscription is the subscription's ARN, unless the endpoint has yet to confirm it.
func (r *Request) toldSubscription() string {
	if r.Type == "SubscriptionConfirmation" {
		return ""
	}
	return r.SubscriptionARN
}
