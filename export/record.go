package export

import "fmt"

// Format is the version of the export format that this release writes and reads.
const Format = 1

// ImportHeader is the HTTP header that marks a request as part of an import. The broker then accepts anything that its
// state can hold, including values that the API normally rejects. docs/export.md lists the differences.
const ImportHeader = "X-Holdfast-Import"

// Record is one line of an export: a *Header, *Queue, *Message, *Topic, *Subscription, *Gap or *End, as identified by
// its "type" member. Times are in milliseconds since the Unix epoch.
type Record interface {
	// check returns an error if the record lacks something that it requires.
	check() error
}

// The values of a record's "type" member.
const (
	TypeHeader       = "export"
	TypeQueue        = "queue"
	TypeMessage      = "message"
	TypeTopic        = "topic"
	TypeSubscription = "subscription"
	TypeDamaged      = "damaged" // a Gap for data that could not be read
	TypeOmitted      = "omitted" // a Gap for data that no API request could recreate
	TypeEnd          = "end"
)

// Header is the first record of an export.
type Header struct {
	Type     string `json:"type"`
	Format   int    `json:"format"`
	Cluster  string `json:"cluster"`
	Region   string `json:"region"`
	Account  string `json:"account"` // the cluster's own account ID
	Index    uint64 `json:"index"`   // index of the last log entry applied to the exported state
	TimeMS   int64  `json:"time_ms"`
	Messages int    `json:"messages"` // number of messages in the export, including damaged ones
	// Partition is the AWS partition in the cluster's ARNs. It is omitted for the default, "aws".
	Partition string `json:"partition,omitempty"`
	// OmitsIdentities is true if the cluster has accounts, users, their policies or tokens, which are never exported.
	OmitsIdentities bool `json:"omits_identities,omitempty"`
}

// Queue is the record of a queue. It precedes the records of the queue's messages.
type Queue struct {
	Type       string            `json:"type"`
	Account    string            `json:"account"`
	Queue      string            `json:"queue"`
	Attributes map[string]string `json:"attributes,omitempty"`
	Tags       map[string]string `json:"tags,omitempty"`
}

// The values of Message.State.
const (
	Visible  = "visible"
	InFlight = "inflight"
	Delayed  = "delayed"
)

// Message is the record of a message, as ReceiveMessage would return it. Messages appear in queue order.
type Message struct {
	Type            string               `json:"type"`
	Account         string               `json:"account"`
	Queue           string               `json:"queue"`
	MessageID       string               `json:"message_id"`
	State           string               `json:"state"`
	SentMS          int64                `json:"sent_ms"`
	AvailableMS     int64                `json:"available_ms,omitempty"` // when the visibility timeout or the delay ends
	ReceiveCount    int                  `json:"receive_count,omitempty"`
	MovedFrom       string               `json:"moved_from,omitempty"` // source queue, if the message was dead-lettered
	SenderID        string               `json:"sender_id,omitempty"`
	GroupID         string               `json:"group_id,omitempty"`
	DeduplicationID string               `json:"deduplication_id,omitempty"`
	TraceHeader     string               `json:"trace_header,omitempty"`
	Attributes      map[string]Attribute `json:"attributes,omitempty"`
	Body            string               `json:"body"`
}

// Attribute is a message attribute. Either Value or Binary is set.
type Attribute struct {
	Type   string `json:"type"`
	Value  string `json:"value,omitempty"`
	Binary []byte `json:"base64,omitempty"`
}

// Topic is the record of a topic. It precedes the records of the topic's subscriptions.
type Topic struct {
	Type                 string            `json:"type"`
	Account              string            `json:"account"`
	Topic                string            `json:"topic"`
	Attributes           map[string]string `json:"attributes,omitempty"`
	Tags                 map[string]string `json:"tags,omitempty"`
	DataProtectionPolicy string            `json:"data_protection_policy,omitempty"`
}

// Subscription is a confirmed subscription.
type Subscription struct {
	Type       string            `json:"type"`
	Account    string            `json:"account"` // account that owns the topic
	Topic      string            `json:"topic"`
	Owner      string            `json:"owner"` // account that owns the subscription
	Protocol   string            `json:"protocol"`
	Endpoint   string            `json:"endpoint"` // includes the password, if the URL has one
	Attributes map[string]string `json:"attributes,omitempty"`
}

// Gap records something that the broker had but that is missing from the export.
type Gap struct {
	Type    string `json:"type"`
	Account string `json:"account,omitempty"`
	Queue   string `json:"queue,omitempty"`
	Topic   string `json:"topic,omitempty"`
	What    string `json:"what"`
}

// String describes the gap in one line.
func (g *Gap) String() string {
	switch {
	case g.Queue != "":
		return fmt.Sprintf("%s: queue %s/%s: %s", g.Type, g.Account, g.Queue, g.What)
	case g.Topic != "":
		return fmt.Sprintf("%s: topic %s/%s: %s", g.Type, g.Account, g.Topic, g.What)
	}
	return g.Type + ": " + g.What
}

// End is the last record of an export. An export without it is truncated.
type End struct {
	Type string `json:"type"`
	Counts
}

// Counts holds the number of records of each type.
type Counts struct {
	Queues        int `json:"queues"`
	Messages      int `json:"messages"`
	Topics        int `json:"topics"`
	Subscriptions int `json:"subscriptions"`
	Damaged       int `json:"damaged"`
}

// Add counts a record.
func (c *Counts) Add(r Record) {
	switch r := r.(type) {
	case *Queue:
		c.Queues++
	case *Message:
		c.Messages++
	case *Topic:
		c.Topics++
	case *Subscription:
		c.Subscriptions++
	case *Gap:
		if r.Type == TypeDamaged {
			c.Damaged++
		}
	}
}

// String formats all counts except Damaged.
func (c Counts) String() string {
	return fmt.Sprintf("queues: %d, messages: %d, topics: %d, subscriptions: %d", c.Queues, c.Messages, c.Topics, c.Subscriptions)
}
