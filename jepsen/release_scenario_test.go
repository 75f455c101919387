package jepsen_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// scenario makes a release store an example of every kind of data, and adds the requests that reveal the data to the
// recording. Each recording contains its own requests, so the scenario can grow with the product.
type scenario struct {
	t          *testing.T
	executable string // path of the release's binary
	recording  *recording
	nodes      []*fault.Node
	callers    []caller
	turn       int
}

const (
	recordedVisibility = 3600 // seconds; longer than any test
	recordedMoves      = 300  // messages in the move task, which moves one per second
)

// store creates an example of every kind of resource, with names that begin with prefix.
func (s *scenario) store(prefix string) {
	s.settings()
	s.standardQueue(prefix + "-standard")
	s.fifoQueue(prefix + ".fifo")
	s.deadLetters(prefix+"-source", prefix+"-dead")
	s.removals(prefix+"-purged", prefix+"-deleted")
	s.topic(prefix + "-topic")
	s.fifoTopic(prefix + "-topic.fifo")
	if !predates(s.recording.Commit, version2Release) {
		s.queue(prefix+"-limited", object{"InFlightLimit": "7"})
		s.endpoint(prefix + "-hook")
		s.archive(prefix + "-archive.fifo")
	}
	if !predates(s.recording.Commit, version3Release) {
		s.identities(prefix + "-user")
	}
	if !predates(s.recording.Commit, version4Release) {
		s.retriedSend(prefix + "-retried")
	}
	if !predates(s.recording.Commit, version5Release) {
		s.services(prefix)
	}
	s.moveTask(prefix+"-moving", prefix+"-moved")
	s.ask(accountReads()...)
}

// settings changes a cluster setting and an SMS attribute, and adds a signing key.
func (s *scenario) settings() {
	s.operate("settings", "set", "delete-wait", "15m")
	response, err := http.Post(s.nodes[0].Admin()+"/signing-keys", "application/json", strings.NewReader("{}"))
	testenv.Must(s.t, err)
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		s.t.Fatalf("add a signing key: %s", response.Status)
	}
	s.call(snsRequest("SetSMSAttributes", "attributes.entry.1.key", "DefaultSMSType", "attributes.entry.1.value", "Transactional"))
}

// standardQueue creates a queue with tags, a policy, and visible, in-flight and delayed messages.
func (s *scenario) standardQueue(q string) {
	s.queue(q, object{"VisibilityTimeout": "77", "MaximumMessageSize": "4096"})
	s.call(queueRequest("SetQueueAttributes", q, "Attributes", object{"MessageRetentionPeriod": "86400"}))
	s.call(queueRequest("TagQueue", q, "Tags", object{"team": "größe", "gone": "soon"}))
	s.call(queueRequest("UntagQueue", q, "TagKeys", []string{"gone"}))
	s.call(queueRequest("AddPermission", q, "Label", "l", "AWSAccountIds", []string{"111122223333"}, "Actions", []string{"SendMessage"}))
	var handles []string
	for _, body := range []string{"deleted", "to be deleted", "to be released"} {
		s.call(sendRequest(q, body))
		handles = append(handles, s.take(q, recordedVisibility))
	}
	s.call(queueRequest("DeleteMessage", q, "ReceiptHandle", handles[0]))
	s.call(queueRequest("ChangeMessageVisibility", q, "ReceiptHandle", handles[1], "VisibilityTimeout", 2*recordedVisibility))
	s.call(sendRequest(q, "delayed", "DelaySeconds", 900))
	s.call(sendRequest(q, "visible <&> ✓", "MessageAttributes", object{
		"n": object{"DataType": "Number", "StringValue": "1.5"}, "b": object{"DataType": "Binary", "BinaryValue": "AAEC"},
	}))
	s.later(
		receiveRequest(q),
		queueRequest("DeleteMessage", q, "ReceiptHandle", handles[1]),
		queueRequest("ChangeMessageVisibility", q, "ReceiptHandle", handles[2], "VisibilityTimeout", 0),
		receiveRequest(q, "MessageSystemAttributeNames", []string{"All"}),
		attributesRequest(q),
	)
}

// fifoQueue creates a FIFO queue with a locked and an unlocked message group, deduplication IDs, and a receive attempt
// that can be retried.
func (s *scenario) fifoQueue(q string) {
	s.queue(q, object{"FifoQueue": "true"})
	message := func(group, id string) request {
		return sendRequest(q, id, "MessageGroupId", group, "MessageDeduplicationId", id)
	}
	attempt := receiveRequest(q, "ReceiveRequestAttemptId", "attempt")
	s.call(message("locked", "first"))
	handle := between(s.call(attempt), `"ReceiptHandle":"`, `"`)
	s.call(message("locked", "second"))
	s.call(message("free", "third"))
	s.later(
		message("free", "third"), receiveRequest(q), attempt,
		queueRequest("DeleteMessage", q, "ReceiptHandle", handle), receiveRequest(q), attributesRequest(q),
	)
}

// deadLetters creates a queue with a dead-letter queue, and a message that exceeds maxReceiveCount.
func (s *scenario) deadLetters(source, dead string) {
	s.queue(dead, object{"RedriveAllowPolicy": `{"redrivePermission":"allowAll"}`})
	s.queue(source, redriveTo(dead))
	s.call(sendRequest(source, "poison"))
	s.take(source, 0)
	s.take(source, 0)
	s.later(receiveRequest(source), receiveRequest(dead))
}

// removals purges one queue, and deletes another whose name cannot be reused yet.
func (s *scenario) removals(purged, deleted string) {
	s.queue(purged, object{})
	s.call(sendRequest(purged, "purged"))
	s.call(queueRequest("PurgeQueue", purged))
	s.queue(deleted, object{})
	s.call(queueRequest("DeleteQueue", deleted))
	s.call(snsRequest("CreateTopic", "Name", deleted))
	s.call(snsRequest("DeleteTopic", "TopicArn", topicARN+deleted))
	s.ask(topicReads(deleted)...)
	s.later(createRequest(deleted, object{}))
}

const protectionPolicy = `{"Name":"p","Version":"2021-06-01","Statement":[{"DataDirection":"Inbound","Principal":["*"],` +
	`"DataIdentifier":["arn:aws:dataprotection::aws:data-identifier/CreditCardNumber"],"Operation":{"Deny":{}}}]}`

// topic creates a topic with tags, policies, a subscription with signed messages, and one with a filter.
func (s *scenario) topic(name string) {
	arn := topicARN + name
	s.call(snsRequest("CreateTopic", "Name", name))
	s.call(snsRequest("SetTopicAttributes", "TopicArn", arn, "AttributeName", "SignatureVersion", "AttributeValue", "2"))
	s.call(snsRequest("TagResource", "ResourceArn", arn, "Tags.member.1.Key", "team", "Tags.member.1.Value", name))
	s.call(snsRequest("AddPermission", "TopicArn", arn, "Label", "l", "AWSAccountId.member.1", "111122223333", "ActionName.member.1", "Publish"))
	s.call(snsRequest("PutDataProtectionPolicy", "ResourceArn", arn, "DataProtectionPolicy", protectionPolicy))
	s.ask(topicReads(name)...)
	signed, filtered := name+"-signed", name+"-filtered"
	s.subscribe(name, signed, object{})
	subscription := s.subscribe(name, filtered, object{})
	for _, a := range [][2]string{{"RawMessageDelivery", "true"}, {"FilterPolicy", `{"colour":[{"prefix":"r"}]}`}} {
		s.call(snsRequest("SetSubscriptionAttributes", "SubscriptionArn", subscription, "AttributeName", a[0], "AttributeValue", a[1]))
	}
	var again []request
	for _, colour := range []string{"red", "blue"} {
		const attribute = "MessageAttributes.entry.1."
		publish := snsRequest("Publish", "TopicArn", arn, "Subject", "paint", "Message", colour,
			attribute+"Name", "colour", attribute+"Value.DataType", "String", attribute+"Value.StringValue", colour)
		s.call(publish)
		again = append(again, publish, attributesRequest(filtered))
	}
	s.later(receiveRequest(signed), receiveRequest(filtered))
	s.later(again...)
}

// fifoTopic creates a FIFO topic that has stored a deduplication ID.
func (s *scenario) fifoTopic(name string) {
	s.call(snsRequest("CreateTopic", "Name", name, "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true"))
	s.ask(topicReads(name)...)
	s.subscribe(name, name, object{"FifoQueue": "true"})
	publish := snsRequest("Publish", "TopicArn", topicARN+name, "Message", "once", "MessageGroupId", "g", "MessageDeduplicationId", "once")
	s.call(publish)
	s.later(publish, receiveRequest(name))
}

// endpoint creates an HTTP subscription with a pending delivery. The subscription is paused, so that a node that later
// opens the data directories does not call the port used during recording.
func (s *scenario) endpoint(topic string) {
	hook := startWebhook(s.t, func(http.ResponseWriter, *http.Request, envelope) { s.t.Error("a paused endpoint was called") })
	hook.subscribe(s.t, s.next(), topic, "/", object{"numRetries": 5, "minDelayTarget": 20, "maxDelayTarget": 20})
	arn := between(s.call(snsRequest("ListSubscriptionsByTopic", "TopicArn", topicARN+topic)), "<SubscriptionArn>", "<")
	s.operate("topic", "pause", arn)
	s.call(snsRequest("Publish", "TopicArn", topicARN+topic, "Message", "owed"))
	s.ask(subscriptionRead(arn))
	s.list("topic", "jobs", arn, "--json")
}

// archive creates a topic with a message that exists only in its archive.
func (s *scenario) archive(topic string) {
	s.call(snsRequest("CreateTopic", "Name", topic, "Attributes.entry.1.key", "FifoTopic", "Attributes.entry.1.value", "true",
		"Attributes.entry.2.key", "ArchivePolicy", "Attributes.entry.2.value", `{"MessageRetentionPeriod":1}`))
	s.call(snsRequest("Publish", "TopicArn", topicARN+topic, "Message", "kept", "MessageGroupId", "g", "MessageDeduplicationId", "kept"))
	s.ask(topicReads(topic)...)
	s.list("topic", "archives", "--json")
}

// identities creates a user with a policy and an access key, and a token.
func (s *scenario) identities(user string) {
	s.operate("user", "add", user, "--policy", "AmazonSQSFullAccess", "--key")
	s.operate("token", "add", "--scope", "read", "--ttl", "90d")
	s.list("user", "list", "--json")
	s.list("token", "list", "--json")
}

// retriedSend sends a message, and records a retry that is still within the send retry window.
func (s *scenario) retriedSend(q string) {
	s.operate("settings", "set", "send-retry-window", "1h")
	s.queue(q, object{})
	send := sendRequest(q, "stored once")
	send.Invocation, send.Attempt = q, 1
	s.call(send)
	send.Attempt++
	s.later(send, receiveRequest(q))
}

// moveTask leaves a move task in progress. The message counts of its queues are not recorded.
func (s *scenario) moveTask(from, to string) {
	s.call(createRequest(from, object{}))
	s.call(createRequest(to, redriveTo(from)))
	for first := 0; first < recordedMoves; first += 10 {
		var entries []object
		for i := first; i < first+10; i++ {
			entries = append(entries, object{"Id": fmt.Sprint(i), "MessageBody": fmt.Sprint(i)})
		}
		s.call(queueRequest("SendMessageBatch", from, "Entries", entries))
	}
	started := s.call(sqsRequest("StartMessageMoveTask", object{
		"SourceArn": queueARN + from, "DestinationArn": queueARN + to, "MaxNumberOfMessagesPerSecond": 1,
	}))
	awaitMoved(s.t, newClient(s.t, s.nodes[0]), queueARN+from, 2)
	s.ask(sqsRequest("ListMessageMoveTasks", object{"SourceArn": queueARN + from}))
	move := recordedMove{Handle: between(started, `"TaskHandle":"`, `"`), From: from, To: to, Messages: recordedMoves}
	s.recording.Moves = append(s.recording.Moves, move)
}

// refuse sends each node a command that the state machine rejects: one each for a queue, a topic and a message. A
// node's session keeps that outcome until the node's next command.
func (s *scenario) refuse() {
	const q = "snapshot-standard"
	on := func(i int) caller { return s.callers[i%len(s.callers)] }
	testenv.Must(s.t, on(0).refused(createRequest(q, object{"VisibilityTimeout": "1"}), "QueueNameExists"))
	testenv.Must(s.t, on(1).refused(snsRequest("CreateTopic", "Name", "snapshot-topic", "Tags.member.1.Key", "k", "Tags.member.1.Value", "v"), "already exists"))
	testenv.Must(s.t, on(2).refused(sendRequest("snapshot.fifo", "without an id", "MessageGroupId", "g"), "ContentBasedDeduplication"))
}

// refuseUntil fills the log with rejected commands, so that a snapshot captures errors in the sessions.
func (s *scenario) refuseUntil(enough func() bool) {
	for !enough() {
		s.refuse()
	}
}

// queue creates a queue, and adds all the read requests for it to the recording.
func (s *scenario) queue(name string, attributes object) {
	s.call(createRequest(name, attributes))
	s.ask(queueReads(name)...)
}

// subscribe subscribes a new queue to a topic, and returns the ARN of the subscription.
func (s *scenario) subscribe(topic, queue string, attributes object) string {
	s.queue(queue, attributes)
	arn := between(s.call(subscribeRequest(topic, queue)), "<SubscriptionArn>", "<")
	s.ask(subscriptionRead(arn))
	return arn
}

// take receives with a visibility timeout in seconds, and returns the first receipt handle, if any.
func (s *scenario) take(q string, seconds int) string {
	return between(s.call(receiveRequest(q, "VisibilityTimeout", seconds)), `"ReceiptHandle":"`, `"`)
}

// call sends a request immediately, without adding it to the recording.
func (s *scenario) call(r request) []byte {
	s.t.Helper()
	body, err := s.next().call(r)
	testenv.Must(s.t, err)
	return body
}

// operate runs an admin CLI command immediately, without adding it to the recording.
func (s *scenario) operate(args ...string) {
	s.t.Helper()
	if code, said := command(s.t, s.nodes[0], args...); code != 0 {
		s.t.Fatal(said)
	}
}

// next returns the next node's caller, round-robin, so that every node's session is used.
func (s *scenario) next() caller {
	s.turn++
	return s.callers[s.turn%len(s.callers)]
}

// ask adds read-only requests to the recording.
func (s *scenario) ask(requests ...request) {
	for _, r := range requests {
		s.recording.Reads = append(s.recording.Reads, exchange{Request: r})
	}
}

// list adds a CLI command to the recording, whose output later binaries must reproduce.
func (s *scenario) list(command ...string) {
	s.recording.Listings = append(s.recording.Listings, listing{Command: command})
}

// later adds state-changing requests to the recording. They are replayed after the reads.
func (s *scenario) later(requests ...request) {
	for _, r := range requests {
		s.recording.Sequel = append(s.recording.Sequel, exchange{Request: r})
	}
}

func redriveTo(dead string) object {
	return object{"RedrivePolicy": fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":1}`, queueARN+dead)}
}

// receiveRequest builds a ReceiveMessage request for all stored attributes except the time of the first receive, which
// this request itself may set.
func receiveRequest(q string, parameters ...any) request {
	stored := []string{
		"SenderId", "SentTimestamp", "ApproximateReceiveCount", "SequenceNumber", "MessageGroupId", "MessageDeduplicationId",
		"DeadLetterQueueSourceArn",
	}
	return queueRequest("ReceiveMessage", q, append([]any{
		"MaxNumberOfMessages", 10, "VisibilityTimeout", recordedVisibility,
		"MessageAttributeNames",
		[]string{"All"},
		"MessageSystemAttributeNames", stored,
	}, parameters...)...)
}
