package loss

// Cause is why a message or a delivery was dropped. The numbers are stored, and never change.
type Cause uint8

// The causes. The first two concern queues, NoSuchBus accounts, and the others topics.
const (
	Expired       Cause = iota // the retention period ended
	DamagedBody                // no member can read the body
	Undeliverable              // a delivery failed permanently, and no dead-letter queue accepted it
	DamagedTopic               // a panic closed the topic while the delivery was pending
	ReplaySkipped              // a replay could not read the archived message
	Deduplicated               // the subscribed FIFO queue had seen the deduplication ID
	Unsubscribed               // the subscription or topic was deleted while the delivery was pending
	SMSNotSent                 // Holdfast does not send SMS messages
	NoSuchBus                  // PutEvents named an event bus that does not exist
	HandlerFailed              // a function's handler kept failing, and no failure destination or dead-letter queue took the event

	causeCount
)

var causeNames = [causeCount]string{
	Expired: "expired", DamagedBody: "damaged-body", Undeliverable: "undeliverable", DamagedTopic: "damaged-topic",
	ReplaySkipped: "replay-skipped", Deduplicated: "deduplicated", Unsubscribed: "unsubscribed", SMSNotSent: "sms-not-sent",
	NoSuchBus: "no-such-bus", HandlerFailed: "handler-failed",
}

// String returns the name used in metrics and in GET /status.
func (c Cause) String() string { return causeNames[c] }

// IsLoss reports whether the drop counts as a lost message. The other causes follow from a
// request or a configuration, whose author may not have expected the drop.
func (c Cause) IsLoss() bool { return c <= ReplaySkipped || c == HandlerFailed }

// Totals counts drops by cause.
type Totals [causeCount]uint64

// All yields every cause with its count.
func (t Totals) All(yield func(Cause, uint64) bool) {
	for c, n := range t {
		if !yield(Cause(c), n) {
			return
		}
	}
}

// Lost sums up the causes that are losses.
func (t Totals) Lost() (lost uint64) {
	for c, n := range t.All {
		if c.IsLoss() {
			lost += n
		}
	}
	return lost
}
