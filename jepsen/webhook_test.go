package jepsen_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// envelope holds the fields of an SNS message that these tests read.
type envelope struct{ Type, MessageID, Message, Token string }

// webhook is a loopback HTTP server. Each of its paths acts as a separate SNS endpoint.
type webhook struct {
	*httptest.Server
	tokens sync.Map // subscription confirmation tokens, keyed by path
}

// startWebhook starts a webhook that passes notifications to notified. Start it before the nodes, so that it outlives
// them and they never call a port that another process has reused.
func startWebhook(t *testing.T, notified func(http.ResponseWriter, *http.Request, envelope)) *webhook {
	h := &webhook{}
	h.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var e envelope
		body, _ := io.ReadAll(r.Body)
		switch err := json.Unmarshal(body, &e); {
		case err != nil:
			w.WriteHeader(http.StatusBadRequest)
		case e.Type == "Notification":
			notified(w, r, e)
		default:
			h.tokens.Store(r.URL.Path, e.Token)
		}
	}))
	t.Cleanup(h.Close)
	return h
}

// subscribe creates the topic if needed, and a confirmed subscription whose dead-letter queue is "dead".
func (h *webhook) subscribe(t *testing.T, b caller, topic, path string, retryPolicy object) {
	t.Helper()
	policy, err := json.Marshal(object{"healthyRetryPolicy": retryPolicy})
	testenv.Must(t, err)
	insist(t, b, createRequest("dead", object{}))
	insist(t, b, snsRequest("CreateTopic", "Name", topic))
	insist(t, b, snsRequest("Subscribe", "TopicArn", topicARN+topic, "Protocol", "http", "Endpoint", h.URL+path,
		"Attributes.entry.1.key", "DeliveryPolicy", "Attributes.entry.1.value", string(policy),
		"Attributes.entry.2.key", "RedrivePolicy", "Attributes.entry.2.value", `{"deadLetterTargetArn":"`+queueARN+`dead"}`))
	var token any
	awaitTrue(t, "the confirmation of "+path, func() (ok bool) {
		token, ok = h.tokens.Load(path)
		return ok
	})
	insist(t, b, snsRequest("ConfirmSubscription", "TopicArn", topicARN+topic, "Token", token.(string)))
}

// insist sends a request that must succeed. It retries, because a busy machine can cost the cluster its leader.
func insist(t *testing.T, b caller, r request) {
	t.Helper()
	awaitTrue(t, "an answer to "+r.Body, func() bool {
		a, err := b.do(r)
		if a.Status/100 == 4 {
			t.Fatalf("%v: got %v", r, a)
		}
		return err == nil && a.Status/100 == 2
	})
}

// publishText publishes text to topic and returns the message ID.
func publishText(b caller, topic, text string) (string, error) {
	response, err := b.call(snsRequest("Publish", "TopicArn", topicARN+topic, "Message", text))
	return between(response, "<MessageId>", "<"), err
}

// collectDeadLetters drains the queue "dead" and counts its messages by SNS message ID.
func collectDeadLetters(t *testing.T, b caller, counts map[string]int) {
	t.Helper()
	bodies, err := drainQueue(b, "dead")
	testenv.Must(t, err)
	for _, body := range bodies {
		var e envelope
		testenv.Must(t, json.Unmarshal([]byte(body), &e))
		counts[e.MessageID]++
	}
}

// sumMetric returns the sum of all series of a metric across the given nodes.
func sumMetric(t testing.TB, name string, nodes ...*fault.Node) (sum float64) {
	t.Helper()
	for _, n := range nodes {
		response, err := http.Get(n.Admin() + "/metrics")
		testenv.Must(t, err)
		page, err := io.ReadAll(response.Body)
		response.Body.Close()
		testenv.Must(t, err)
		for line := range strings.SplitSeq(string(page), "\n") {
			if strings.HasPrefix(line, name+" ") || strings.HasPrefix(line, name+"{") {
				value, err := strconv.ParseFloat(line[strings.LastIndexByte(line, ' ')+1:], 64)
				testenv.Must(t, err)
				sum += value
			}
		}
	}
	return sum
}
