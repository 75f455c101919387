package sns

// Protocol is the delivery protocol of a subscription.
type Protocol uint8

// The protocols of SNS, in alphabetical order.
const (
	Application Protocol = iota + 1
	Email
	EmailJSON
	Firehose
	HTTP
	HTTPS
	Lambda
	SMS
	SQS
)

var protocolNames = [...]string{
	Application: "application", Email: "email", EmailJSON: "email-json", Firehose: "firehose",
	HTTP: "http", HTTPS: "https", Lambda: "lambda", SMS: "sms", SQS: "sqs",
}

// String returns the protocol's name in the API, or "" for the zero value.
func (p Protocol) String() string {
	if int(p) >= len(protocolNames) {
		return ""
	}
	return protocolNames[p]
}

// ParseProtocol returns the protocol with the given name, or 0 if the name is unknown.
func ParseProtocol(name string) Protocol {
	for p := Application; p <= SQS; p++ {
		if protocolNames[p] == name {
			return p
		}
	}
	return 0
}

// confirms reports whether a subscription is pending until its endpoint has
// confirmed it.
func (p Protocol) confirms() bool {
	return p == HTTP || p == HTTPS || p == Email || p == EmailJSON
}

// raw reports whether the protocol supports RawMessageDelivery.
func (p Protocol) raw() bool { return p == HTTP || p == HTTPS || p == SQS || p == Firehose }

// called reports whether the endpoint is outside the cluster, so that messages for it become pending deliveries.
func (p Protocol) called() bool { return p.confirms() || p == Lambda }

func (p Protocol) mailed() bool { return p == Email || p == EmailJSON }
