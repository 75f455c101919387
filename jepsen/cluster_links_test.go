package jepsen_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

func TestLinksLeadToALiveMemberWithoutPublicURL(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	type links struct{ SubscribeURL, SigningCertURL, UnsubscribeURL string }
	confirmations := make(chan links, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var l links
		if json.NewDecoder(r.Body).Decode(&l) == nil {
			confirmations <- l
		}
	}))
	t.Cleanup(hook.Close)
	c := startTrio(t)
	b := callersOf(c.leader())[0]
	insist(t, b, createRequest("q", object{}))
	insist(t, b, snsRequest("CreateTopic", "Name", "t"))
	insist(t, b, snsRequest("Subscribe", "TopicArn", topicARN+"t", "Protocol", "sqs", "Endpoint", queueARN+"q"))
	insist(t, b, snsRequest("Publish", "TopicArn", topicARN+"t", "Message", "before the failure"))

	seeded, err := c.leader().Ask(t.Context(), "settings", "get", "sns-url")
	testenv.Must(t, err)
	live := slices.Clone(c.Nodes())
	first := slices.IndexFunc(live, func(n *fault.Node) bool { return n.Endpoint() == strings.TrimSpace(seeded) })
	if first < 0 {
		t.Fatalf("sns-url is %q, want the address of a node", seeded)
	}
	c.kill(live[first])
	live = slices.Delete(live, first, first+1)
	b = callersOf(c.leader(live...))[0]

	insist(t, b, snsRequest("Subscribe", "TopicArn", topicARN+"t", "Protocol", "http", "Endpoint", hook.URL))
	awaitTrue(t, "the confirmation", func() bool { return len(confirmations) > 0 })
	bodies, err := drainQueue(b, "q")
	if err != nil || len(bodies) == 0 {
		t.Fatalf("got %d messages, %v", len(bodies), err)
	}
	var queued links
	testenv.Must(t, json.Unmarshal([]byte(bodies[0]), &queued))
	confirmation := <-confirmations
	for _, link := range []string{confirmation.SigningCertURL, confirmation.SubscribeURL, queued.SigningCertURL, queued.UnsubscribeURL} {
		if !slices.ContainsFunc(live, func(n *fault.Node) bool { return strings.HasPrefix(link, n.Endpoint()+"/") }) {
			t.Fatalf("%s is not at a live member", link)
		}
		if link == queued.UnsubscribeURL {
			continue // unsubscribing a queue needs a signature
		}
		response, err := http.Get(link)
		testenv.Must(t, err)
		if response.Body.Close(); response.StatusCode != http.StatusOK {
			t.Errorf("%s: got %s", link, response.Status)
		}
	}
}
