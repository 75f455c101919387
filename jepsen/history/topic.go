package history

import "fmt"

// The operations on topics. Each sets Topic. Some also set Subscription, to the name of the subscribed queue or the
// path of the subscribed endpoint.
const (
	Publish     Kind = "publish"     // publishes one message with Body and Level
	Subscribe   Kind = "subscribe"   // subscribes with Filter; Value is the subscription's ARN
	SetFilter   Kind = "setfilter"   // sets Filter on the subscription whose ARN is in Handle
	Unsubscribe Kind = "unsubscribe" // removes the subscription whose ARN is in Handle
	Collect     Kind = "collect"     // one ReceiveMessage from a subscription's queue or dead-letter queue
	// Post is a request from the broker to the harness's endpoint, which arrived at Call. Text describes how the
	// endpoint behaved, and Status is its response status, or 0 if it did not respond.
	Post Kind = "post"

	CreateTopic       Kind = "createtopic"
	DeleteTopic       Kind = "deletetopic"
	SetTopic          Kind = "settopic"          // sets DisplayName to Body
	GetTopic          Kind = "gettopic"          // reads DisplayName into Value
	ListTopics        Kind = "listtopics"        // reads all pages; Names contains Topic if it was listed
	ListSubscriptions Kind = "listsubscriptions" // Names holds the subscriptions' ARNs
)

// Filter is a filter policy: it passes the messages whose Level is at least From and
// below To. The zero Filter passes none.
type Filter struct {
	From int `json:"from"`
	To   int `json:"to"`
}

// TopLevel is greater than the Level of every message.
const TopLevel = 1_000_000_000

// Passes reports whether a message with the given level matches the filter.
func (f Filter) Passes(level int) bool { return f.From <= level && level < f.To }

func (f Filter) String() string {
	if f.To == TopLevel {
		return fmt.Sprintf("levels from %d", f.From)
	}
	return fmt.Sprintf("levels %d to %d", f.From, f.To-1)
}
