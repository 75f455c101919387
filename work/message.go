package work

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

// Message is a received message.
type Message struct {
	// ID is the SQS message ID.
	ID string
	// Body is the body as it was received. An SNS envelope is not removed.
	Body string
	// Key identifies the message for deduplication. By default it is ID. For an SNS envelope it is
	// the envelope's MessageId, "@" and the queue's name: SNS can deliver a notification twice under
	// different IDs, and other queues' copies of it are not duplicates. A replay from a topic's archive
	// has the original key, and so do equally named queues of other accounts and regions.
	// The default key is safe as a file name, but any sender can forge an envelope and so choose it.
	//
	// A producer's retry and a redrive from a dead-letter queue both give a message a new ID. To
	// recognize those duplicates, use [Options.Key] to take the key from the message's content.
	Key string
	// ReceiveCount is the ApproximateReceiveCount, which is 1 for the first attempt.
	ReceiveCount int
	// LastAttempt reports that the queue will dead-letter the message, or park its group, if this
	// attempt fails. It can be false for up to five minutes after the queue's limit was set or lowered.
	LastAttempt bool
	// SentAt is the SentTimestamp.
	SentAt time.Time
	// GroupID is the MessageGroupId, if any.
	GroupID string
	// Attributes are the sender's message attributes.
	Attributes map[string]types.MessageAttributeValue
	// SystemAttributes are all attributes that SQS has set, such as AWSTraceHeader and
	// DeadLetterQueueSourceArn.
	SystemAttributes map[string]string
}

func newMessage(raw *types.Message, queue string, policy queuePolicy) *Message {
	m := &Message{
		ID: aws.ToString(raw.MessageId), Body: aws.ToString(raw.Body), GroupID: raw.Attributes["MessageGroupId"],
		ReceiveCount: receiveCount(raw), Attributes: maps.Clone(raw.MessageAttributes), SystemAttributes: maps.Clone(raw.Attributes),
	}
	m.LastAttempt = policy.isLastAttempt(m.ReceiveCount)
	if sent, err := strconv.ParseInt(raw.Attributes["SentTimestamp"], 10, 64); err == nil {
		m.SentAt = time.UnixMilli(sent)
	}
	m.Key = m.ID
	if id := notificationID(m.Body); id != "" {
		m.Key = safeID(id) + "@" + queue
	}
	return m
}

func receiveCount(raw *types.Message) int {
	n, _ := strconv.Atoi(raw.Attributes["ApproximateReceiveCount"])
	return max(n, 1)
}

// plainID matches the message IDs that SNS generates, and no character that is special in a file name or argument.
var plainID = regexp.MustCompile(`^[0-9A-Za-z][0-9A-Za-z_.-]{0,127}$`)

// safeID returns id if it matches plainID, and otherwise its SHA-256, so that duplicates still have the same key.
func safeID(id string) string {
	if plainID.MatchString(id) {
		return id
	}
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:])
}

// notificationID returns the MessageId of an SNS envelope, or "" for any other body.
func notificationID(body string) string {
	if !strings.Contains(body, `"TopicArn"`) {
		return ""
	}
	var envelope struct{ Type, MessageID, TopicArn string }
	if json.Unmarshal([]byte(body), &envelope) != nil || envelope.Type != "Notification" || envelope.TopicArn == "" {
		return ""
	}
	return envelope.MessageID
}
