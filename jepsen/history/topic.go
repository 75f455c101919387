package history

import "fmt"

// The operations on topics. Each names its Topic, and some a Subscription: by the name
// of its queue, or the path of its endpoint.
const (
	Publish     Kind = "publish"     // one message with Body and Level
	Subscribe   Kind = "subscribe"   // with Filter; Value is the ARN
	SetFilter   Kind = "setfilter"   // Filter set on the ARN in Handle
	Unsubscribe Kind = "unsubscribe" // of the ARN in Handle
	Collect     Kind = "collect"     // one ReceiveMessage from a subscription's queue or dead-letter queue
	// Post is a request of the broker to the harness's endpoint, which arrived at Call. Text
	// is how the endpoint behaved, and Status what it answered; 0 if nothing.
	Post Kind = "post"

	CreateTopic       Kind = "createtopic"
	DeleteTopic       Kind = "deletetopic"
	SetTopic          Kind = "settopic"          // DisplayName set to Body
	GetTopic          Kind = "gettopic"          // DisplayName read into Value
	ListTopics        Kind = "listtopics"        // all pages; Names has Topic if it was among them
	ListSubscriptions Kind = "listsubscriptions" // Names are the ARNs
)

// Filter is a filter policy: it passes the messages whose Level is at least From and
// below To. The zero Filter passes none.
type Filter struct {
	From int `json:"from"`
	To   int `json:"to"`
}

// TopLevel is above the Level of every message.
const TopLevel = 1_000_000_000

// Passes reports whether a message of the level matches.
func (f Filter) Passes(level int) bool { return f.From <= level && level < f.To }

func (f Filter) String() string {
	if f.To == TopLevel {
		return fmt.Sprintf("levels from %d", f.From)
	}
	return fmt.Sprintf("levels %d to %d", f.From, f.To-1)
}
