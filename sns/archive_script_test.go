package sns_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"holdfast.internal/sns"
)

// step acts as the leader: for each active replay, it reads some archived messages and applies a ReplayStep.
func (s *script) step(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	n := sns.MaxReplayStep
	d.MaybeScanArgs(t, "read", &n)
	var b strings.Builder
	for _, replay := range s.state.Replays() {
		_, events, _ := s.state.Apply(s.moment(), readStep(t, s.state, s.outlet, replay, n))
		for _, c := range s.outlet.copies {
			stored, _ := sns.ParseStored(s.outlet.records[c.Body-1])
			fmt.Fprintf(&b, "%s: %s group=%q dedup=%q replayed=%v\n", c.Queue.Name, stored.Message.Text, c.GroupID, c.DeduplicationID, c.Replayed)
		}
		s.outlet.copies = nil
		s.published(&b, sns.PublishBatchResult{}, events)
	}
	return b.String()
}

// archives shows each archive with its BeginningArchiveTime, and each replay with its ReplayStatus.
func (s *script) archives() string {
	var b strings.Builder
	show := func(all []sns.Attribute, name sns.AttributeName) {
		for _, a := range all {
			if a.Name == name {
				fmt.Fprintf(&b, " %s=%s", a.Name, a.Value)
			}
		}
		b.WriteByte('\n')
	}
	for _, c := range s.state.Census() {
		a := c.Archive
		if a == nil {
			continue
		}
		fmt.Fprintf(&b, "%s: messages=%d delivered=%d failed=%d withheld=%d", c.Topic.Name, a.Messages, a.ReplayDelivered, a.ReplayFailed, a.Withheld)
		topic, _ := s.state.Read(s.now, sns.GetTopicAttributes{Topic: c.Topic})
		show(topic.(sns.GetTopicAttributesResult).Attributes, sns.BeginningArchiveTime)
		for _, r := range a.Replays {
			fmt.Fprintf(&b, "  done=%d left=%d", r.Done, r.Left)
			sub, _ := s.state.Read(s.now, sns.GetSubscriptionAttributes{Topic: c.Topic, Subscription: r.Subscription})
			show(sub.(sns.GetSubscriptionAttributesResult).Attributes, sns.ReplayStatus)
		}
	}
	return b.String()
}
