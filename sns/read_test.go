package sns_test

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"holdfast.internal/sns"
)

func reads(k sns.TopicKey, id sns.SubscriptionID) []sns.Read {
	return []sns.Read{
		sns.GetTopicAttributes{Topic: k},
		sns.ListTagsForResource{Topic: k},
		sns.GetDataProtectionPolicy{Topic: k},
		sns.ListTopics{Account: k.Account, Limit: 2},
		sns.ListSubscriptions{Account: k.Account, Limit: 5},
		sns.ListSubscriptionsByTopic{Topic: k, Limit: 5},
		sns.GetSubscriptionAttributes{Topic: k, Subscription: id},
		sns.GetSMSAttributes{Account: k.Account},
	}
}

// compareReads runs every read-only command. Read must return the same result as Apply, and change nothing, not even
// the state's time.
func (g *topicPlayer) compareReads() string {
	k, id := key("missing"), sns.SubscriptionID{}
	if len(g.known) > 0 && g.number%3 > 0 {
		sub := g.known[g.number%len(g.known)]
		k, id = key(sub.topic), sub.id
	}
	all := reads(k, id)
	before := g.state.Freeze().AppendTo(nil)
	var responses [][2]any
	for _, q := range all {
		result, err := g.state.Read(g.now, q)
		responses = append(responses, [2]any{result, err})
	}
	if !bytes.Equal(before, g.state.Freeze().AppendTo(nil)) {
		return "an answer has changed the state"
	}
	for i, q := range all {
		result, _, err := g.state.Apply(g.moment(g.outlet), q)
		g.twin.Apply(g.moment(g.other), q)
		early, earlyErr := g.state.Read(0, q) // an earlier time must be treated as the state's time
		if want := [2]any{result, err}; !reflect.DeepEqual(responses[i], want) || !reflect.DeepEqual([2]any{early, earlyErr}, want) {
			return fmt.Sprintf("%T%+v: got %+v, and %+v at an earlier time, want %+v", q, q, responses[i], early, want)
		}
	}
	return g.compareMissing(k)
}

// compareMissing checks that Missing agrees with Apply for every command that requires topic k to exist.
func (g *topicPlayer) compareMissing(k sns.TopicKey) string {
	all := []sns.Command{
		sns.DeleteTopic{Topic: k},
		sns.SetTopicAttributes{Topic: k},
		sns.ReplaceTopicPolicy{Topic: k},
		sns.TagResource{Topic: k},
		sns.UntagResource{Topic: k},
		sns.PutDataProtectionPolicy{Topic: k},
		sns.Subscribe{Topic: k},
		sns.Unsubscribe{Topic: k},
		sns.SetSubscriptionAttributes{Topic: k},
		sns.PublishBatch{Topic: k},
	}
	for _, q := range reads(k, sns.SubscriptionID{}) {
		all = append(all, q)
	}
	before := g.state.Freeze().AppendTo(nil)
	for _, c := range all {
		got, gotErr, missing := g.state.Missing(c)
		if missing != (c.Target() == k && !g.state.Has(k)) {
			return fmt.Sprintf("%T%+v: got missing %t", c, c, missing)
		}
		if !missing {
			continue
		}
		if want, _, err := g.state.Apply(g.moment(g.outlet), c); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotErr, err) {
			return fmt.Sprintf("%T%+v: got %+v, %v, want %+v, %v", c, c, got, gotErr, want, err)
		}
	}
	if !bytes.Equal(before, g.state.Freeze().AppendTo(nil)) {
		return "a command to what is missing has changed the state"
	}
	return ""
}

// Missing must return false, without allocating, for commands that can take effect.
func TestNotMissing(t *testing.T) {
	s := someState(t)
	for _, c := range []sns.Command{
		sns.CreateTopic{Topic: key("new")},
		sns.ConfirmSubscription{Topic: key("missing"), Token: sns.Token{7}},
		sns.SetSMSAttributes{Account: account},
		sns.PublishBatch{Topic: key("a")},
	} {
		allocations := testing.AllocsPerRun(100, func() {
			if _, _, missing := s.Missing(c); missing {
				t.Fatalf("%T is missing", c)
			}
		})
		if allocations > 0 {
			t.Errorf("%T: got %v allocations, want none", c, allocations)
		}
	}
}
