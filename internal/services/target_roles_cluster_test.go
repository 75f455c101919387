package services_test

import (
	"encoding/json"
	"net"
	"slices"
	"sync"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"

	"holdfast.internal/cluster"
	"holdfast.internal/iam"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/internal/testutil/testenv"
)

// eventLoad puts events from several clients.
type eventLoad struct {
	mu  sync.Mutex
	ids []string // acknowledged events, in order
}

func (l *eventLoad) acknowledged() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.ids)
}

// run puts an event for each value that it receives.
func (l *eventLoad) run(c *ruleClient, turns <-chan struct{}) {
	entry := eventtypes.PutEventsRequestEntry{Source: new("shop"), DetailType: new("order"), Detail: new("{}")}
	for range turns {
		out, err := c.events.PutEvents(c.t.Context(), &eventbridge.PutEventsInput{Entries: []eventtypes.PutEventsRequestEntry{entry}})
		if err == nil && out.FailedEntryCount == 0 {
			l.mu.Lock()
			l.ids = append(l.ids, *out.Entries[0].EventId)
			l.mu.Unlock()
		}
	}
}

func TestDetachingARolesPolicyDuringAFailoverDeadLettersLaterEvents(t *testing.T) {
	var configs []cluster.Config
	members := startCluster(t, services.All(), func(c *cluster.Config) { configs = append(configs, *c) })
	var leader int
	await(t, "a leader", func() bool {
		leader = slices.IndexFunc(members, func(m *member) bool { return m.node.Status().Role == "leader" })
		return leader >= 0
	})
	first, second := members[(leader+1)%3], members[(leader+2)%3]
	c := first.ruleClient()
	c.createQueue("dead", nil)
	queue := c.createQueue("orders", nil)
	members[leader].apply(iam.Update{Changes: []iam.Change{
		createSender,
		iam.CreatePolicy{Account: account, Policy: "send", Document: policyOf(admintest.Statement("Allow", "sqs:SendMessage", queue))},
		iam.AttachRolePolicy{Account: account, Role: "sender", Policy: "send"},
	}})
	c.putRule("r", queue, eventtypes.Target{RoleArn: new(senderRole)}) // on a follower, which may not have the role yet
	early := c.putEvent(`{}`)

	var load eventLoad
	var clients sync.WaitGroup
	turns := make(chan struct{}, 60)
	offer := func() {
		for range cap(turns) / 2 {
			turns <- struct{}{}
		}
	}
	for _, m := range []*member{first, second} {
		clients.Go(func() { load.run(m.ruleClient(), turns) })
	}
	offer()
	await(t, "some events", func() bool { return len(load.acknowledged()) >= 5 })
	second.apply(iam.Update{Changes: []iam.Change{iam.DetachRolePolicy{Account: account, Role: "sender", Policy: "send"}}})
	offer()
	testenv.Must(t, members[leader].node.Close())
	close(turns)
	clients.Wait()
	late := c.putEvent(`{}`)

	found := map[string][]string{}
	for _, name := range []string{"orders", "dead"} {
		for _, m := range c.drain(name) {
			var event struct{ ID string }
			testenv.Must(t, json.Unmarshal([]byte(*m.Body), &event))
			found[event.ID] = append(found[event.ID], name)
			if name == "dead" && *m.MessageAttributes["ERROR_CODE"].StringValue != "NO_PERMISSIONS" {
				t.Errorf("got the error code %s", *m.MessageAttributes["ERROR_CODE"].StringValue)
			}
		}
	}
	for _, id := range load.acknowledged() {
		if len(found[id]) != 1 {
			t.Errorf("event %s is in %q, want one queue", id, found[id])
		}
	}
	if !slices.Equal(found[early], []string{"orders"}) || !slices.Equal(found[late], []string{"dead"}) {
		t.Errorf("the first event is in %q and the last in %q, want orders and dead", found[early], found[late])
	}
	config := configs[leader]
	port, err := net.Listen("tcp", config.PeerListener.Addr().String())
	testenv.Must(t, err)
	config.PeerListener = port
	restarted := startMember(t, services.All(), config)
	await(t, "equal digests", func() bool {
		digest := first.node.FullDigest()
		return digest == second.node.FullDigest() && digest == restarted.node.FullDigest()
	})
}
