package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/queuecmd"
)

// After a replay with an EndingPoint, the subscription receives no new messages. The log, metrics and CLI report this.
func TestTopicArchives(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	const topic = testTopicARN + ".fifo"
	createQueue(t, s, "work", nil)
	snsCall(t, s, "CreateTopic", "Name", "plain")
	snsCall(t, s, "CreateTopic", "Name", "orders.fifo", "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true",
		"Attributes.entry.2.key", "ArchivePolicy", "Attributes.entry.2.value", `{"MessageRetentionPeriod":30}`)
	publish := func(text string) {
		snsCall(t, s, "Publish", "TopicArn", topic, "Message", text, "MessageGroupId", "g", "MessageDeduplicationId", text)
	}
	publish("first")
	var topics []admin.Topic
	if err := json.Unmarshal([]byte(command(t, 0, "topic", "archives", "--json", "--admin", s.Admin)), &topics); err != nil || len(topics) != 1 {
		t.Fatalf("got %+v, %v; want the topic with an archive", topics, err)
	}
	point, end := queuecmd.ReplayPoint(topics[0].Archive.OldestMS), queuecmd.ReplayPoint(topics[0].Archive.OldestMS+1)
	snsCall(t, s, "Subscribe", "TopicArn", topic, "Protocol", "sqs", "Endpoint", testQueueARN("work"), "Attributes.entry.1.key", "ReplayPolicy",
		"Attributes.entry.1.value", fmt.Sprintf(`{"PointType":"Timestamp","StartingPoint":%q,"EndingPoint":%q}`, point, end))
	time.Sleep(2 * time.Millisecond) // past the EndingPoint
	publish("second")
	waitForLog(t, s, "messages are withheld from a subscription")

	got := strings.Join(strings.Fields(command(t, 0, "topic", "archives", "--admin", s.Admin)), " ")
	for _, want := range []string{"orders.fifo 30 2 11 " + point + " 1 0", testQueueARN("work") + " Completed 1 0 " + end} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
	if got := command(t, 0, "topic", "subscriptions", topic, "--admin", s.Admin); !strings.Contains(got, "receives no messages: the EndingPoint") {
		t.Errorf("got %q, want a silent subscription", got)
	}
	metrics := get(t, http.DefaultClient, s.Admin+"/metrics", http.StatusOK)
	for name, n := range map[string]int{
		"approximate_number_of_messages_archived": 2, "approximate_number_of_bytes_archived": 11,
		"number_of_replayed_notifications_delivered_total": 1, "replay_withheld_messages_total": 1, "replay_backlog_messages": 0,
	} {
		if want := fmt.Sprintf(`holdfast_sns_%s{account="000000000000",topic="orders.fifo"} %d`, name, n); !strings.Contains(metrics, want+"\n") {
			t.Errorf("got no line %s", want)
		}
	}
}
