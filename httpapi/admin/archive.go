package admin

import (
	"time"

	"holdfast.internal/sns"
)

// Archive is the archive of a Topic that has, or once had, an ArchivePolicy.
type Archive struct {
	RetentionDays int      `json:"retention_days"` // 0 if the policy was removed
	Messages      uint64   `json:"messages"`
	Bytes         uint64   `json:"bytes"`
	OldestMS      int64    `json:"oldest_ms"`  // Unix time of the oldest message; 0 if the archive is empty
	Withheld      uint64   `json:"withheld"`   // publishes not delivered because they came after a replay's EndingPoint
	Unreadable    uint64   `json:"unreadable"` // messages that replays skipped because their bodies are damaged
	Replays       []Replay `json:"replays"`
}

// Replay is the latest replay of a subscription.
type Replay struct {
	Subscription string `json:"subscription"` // the last part of the subscription ARN
	Endpoint     string `json:"endpoint"`
	Status       string `json:"status"`
	Done         uint64 `json:"done"` // messages processed, including those that the filter policy excluded
	Left         uint64 `json:"left"`
	EndMS        int64  `json:"end_ms"` // the EndingPoint, after which messages are not delivered; 0 if unset
}

func newArchive(show *redactor, topic sns.TopicKey, c *sns.ArchiveCensus) *Archive {
	if c == nil {
		return nil
	}
	a := &Archive{
		RetentionDays: int(c.Retention / (24 * time.Hour)), Messages: c.Messages, Bytes: c.Bytes, OldestMS: int64(c.Oldest),
		Withheld: c.Withheld, Unreadable: c.Unreadable, Replays: []Replay{},
	}
	for _, r := range c.Replays {
		a.Replays = append(a.Replays, Replay{
			Subscription: show.id(sns.SubscriptionKey{Topic: topic, ID: r.Subscription}),
			Endpoint:     r.Endpoint, Status: r.Phase.String(), Done: r.Done, Left: r.Left, EndMS: int64(r.End),
		})
	}
	return a
}
