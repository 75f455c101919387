package workload_test

import (
	"cmp"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The reference model is the simplest possible implementation of SQS, using linear searches over lists. It shares no
// code with the broker or the checker.

const (
	modelWindow    = 10 * time.Second // deduplication window
	modelPurgeWait = 3 * time.Second
	modelLimit     = 40 // maximum number of messages in flight
)

// flaw is a bug injected into the model, or "" for none.
type flaw string

const (
	losesAcked      flaw = "loses the last sends in a restart"
	damagesBodies   flaw = "damages bodies in a restart"
	storesTwice     flaw = "stores messages twice"
	losesDeadlines  flaw = "forgets leases in a restart"
	slowTimeouts    flaw = "ends leases much too late"
	endlessTimeouts flaw = "never ends a second lease"
	localHandles    flaw = "knows a handle only on the node that issued it"
	staleHandles    flaw = "lets outdated FIFO handles act"
	losesCounts     flaw = "forgets receive counts in a restart"
	extraReceive    flaw = "allows one receive more than maxReceiveCount"
	headLock        flaw = "locks a group by its first message only"
	shortWindow     flaw = "ends deduplication windows a fifth early"
	losesIDs        flaw = "forgets deduplication ids in a restart"
	losesDelays     flaw = "forgets delays in a restart"
	ignoresDelete   flaw = "ignores the delete of a first hand-out"
	shallowPurge    flaw = "purges only what is visible"
	copyingTask     flaw = "keeps what a task has moved"
	dropsDead       flaw = "drops dead letters"
	staleReads      flaw = "answers reads on one node from what it said before"
	staleLists      flaw = "answers lists on one node from what it said before"
	losesSequence   flaw = "starts sequence numbers again in a restart"
	newTimestamps   flaw = "stamps messages anew in a restart"
	stopsBatch      flaw = "ends a batch at its first failure"
	looseLimit      flaw = "allows one message more in flight"
	losesQueues     flaw = "forgets everything in a restart"
)

type seconds int

func (s seconds) duration() time.Duration { return time.Duration(s) * time.Second }

// input has the parameters of all actions.
type input struct {
	QueueName, QueueURL, QueueNamePrefix, NextToken         string
	SourceArn, DestinationArn, TaskHandle                   string
	ID, MessageBody, MessageGroupID, MessageDeduplicationID string
	ReceiptHandle                                           string
	DelaySeconds, VisibilityTimeout, WaitTimeSeconds        seconds
	MaxNumberOfMessages, MaxResults                         int
	Attributes, Tags                                        map[string]string
	Entries                                                 []input

	node string
}

// output is a response. An error response has its code under "__type".
type output map[string]any

func refusal(code string) output { return output{"__type": code} }

type model struct {
	flaw   flaw
	queues map[string]*modelQueue // keyed by name, which also serves as the ARN
	serial int
}

type modelQueue struct {
	attributes, tags map[string]string
	messages         []*modelMessage
	known            map[string]modelMessage // keyed by deduplication ID
	sequence         int
	purged           time.Time
	task             *modelQueue // destination of the running move task, or nil
}

type modelMessage struct {
	id, body, group, dedup string
	sequence               int
	sent, due              time.Time
	count                  int
	handles                []string // receipt handles issued by this queue
}

func (m *modelMessage) hidden() bool { return m.due.After(time.Now()) }

func (q *modelQueue) fifo() bool { return q.attributes["FifoQueue"] == "true" }

func (q *modelQueue) seconds(attribute string) seconds {
	n, _ := strconv.Atoi(q.attributes[attribute])
	return seconds(n)
}

func (q *modelQueue) add(m modelMessage) modelMessage {
	q.sequence++
	m.sequence, m.handles = q.sequence, nil
	q.messages = append(q.messages, &m)
	return m
}

func (q *modelQueue) remove(m *modelMessage) {
	q.messages = slices.DeleteFunc(q.messages, func(other *modelMessage) bool { return other == m })
}

func (q *modelQueue) counts() (visible, inFlight, delayed int) {
	for _, m := range q.messages {
		switch {
		case !m.hidden():
			visible++
		case len(m.handles) > 0:
			inFlight++
		default:
			delayed++
		}
	}
	return visible, inFlight, delayed
}

func (b *model) unique() string {
	b.serial++
	return fmt.Sprint("m", b.serial)
}

func (b *model) execute(action string, in input) output {
	name := cmp.Or(in.QueueName, in.SourceArn, in.TaskHandle, path.Base(in.QueueURL))
	q := b.queues[name]
	switch {
	case action == "ListQueues":
		return b.list(in)
	case action == "CreateQueue" && q == nil:
		q = &modelQueue{attributes: in.Attributes, known: map[string]modelMessage{}}
		b.queues[name] = q
	case action == "CreateQueue" && !maps.Equal(q.attributes, in.Attributes):
		return refusal("QueueNameExists")
	case q == nil:
		return refusal("QueueDoesNotExist")
	}
	switch action {
	case "CreateQueue", "GetQueueUrl":
		return output{"QueueUrl": "http://model/0/" + name}
	case "DeleteQueue":
		delete(b.queues, name)
	case "SetQueueAttributes":
		maps.Copy(q.attributes, in.Attributes)
	case "GetQueueAttributes":
		visible, inFlight, delayed := q.counts()
		return output{"Attributes": output{
			"QueueArn": name, "VisibilityTimeout": q.attributes["VisibilityTimeout"], "ApproximateNumberOfMessages": fmt.Sprint(visible),
			"ApproximateNumberOfMessagesNotVisible": fmt.Sprint(inFlight), "ApproximateNumberOfMessagesDelayed": fmt.Sprint(delayed),
		}}
	case "TagQueue":
		q.tags = in.Tags
	case "ListQueueTags":
		return output{"Tags": q.tags}
	case "PurgeQueue":
		return b.purge(q)
	case "StartMessageMoveTask", "CancelMessageMoveTask":
		q.task = b.queues[in.DestinationArn]
		return output{"TaskHandle": name}
	case "SendMessage":
		return b.send(q, in)
	case "ReceiveMessage":
		return b.receive(q, in)
	case "DeleteMessage", "ChangeMessageVisibility":
		return b.useHandle(action, q, in)
	default:
		return b.batch(strings.TrimSuffix(action, "Batch"), in)
	}
	return output{}
}

func (b *model) list(in input) output {
	var urls []string
	for _, name := range slices.Sorted(maps.Keys(b.queues)) {
		if !strings.HasPrefix(name, in.QueueNamePrefix) || name < in.NextToken {
			continue
		}
		if len(urls) == in.MaxResults {
			return output{"QueueUrls": urls, "NextToken": name}
		}
		urls = append(urls, "http://model/0/"+name)
	}
	return output{"QueueUrls": urls}
}

func (b *model) purge(q *modelQueue) output {
	if time.Since(q.purged) < modelPurgeWait {
		return refusal("PurgeQueueInProgress")
	}
	q.purged = time.Now()
	q.messages = slices.DeleteFunc(q.messages, func(m *modelMessage) bool { return b.flaw != shallowPurge || !m.hidden() })
	return output{}
}

func (b *model) batch(action string, in input) output {
	var successful, failed []output
	for _, entry := range in.Entries {
		entry.QueueURL, entry.node = in.QueueURL, in.node
		out := b.execute(action, entry)
		if out["__type"] == nil {
			out["Id"] = entry.ID
			successful = append(successful, out)
			continue
		}
		failed = append(failed, output{"Id": entry.ID, "Code": out["__type"], "SenderFault": true})
		if b.flaw == stopsBatch {
			break
		}
	}
	return output{"Successful": successful, "Failed": failed}
}

func md5Of(body string) string { return fmt.Sprintf("%x", md5.Sum([]byte(body))) }

func (b *model) send(q *modelQueue, in input) output {
	if strings.ContainsRune(in.MessageBody, 0) {
		return refusal("InvalidMessageContents")
	}
	key, window := in.MessageDeduplicationID, modelWindow
	if q.attributes["DeduplicationScope"] == "messageGroup" {
		key += " " + in.MessageGroupID
	}
	if b.flaw == shortWindow {
		window = window * 4 / 5
	}
	m := q.known[key]
	if !q.fifo() || time.Since(m.sent) >= window {
		m = q.add(modelMessage{
			id: b.unique(), body: in.MessageBody, group: in.MessageGroupID, dedup: in.MessageDeduplicationID,
			sent: time.Now(), due: time.Now().Add(cmp.Or(in.DelaySeconds, q.seconds("DelaySeconds")).duration()),
		})
		q.known[key] = m
	}
	if b.flaw == storesTwice {
		q.add(modelMessage{id: b.unique(), body: m.body})
	}
	return output{"MessageId": m.id, "MD5OfMessageBody": md5Of(in.MessageBody), "SequenceNumber": fmt.Sprint(m.sequence)}
}

func (b *model) receive(q *modelQueue, in input) output {
	_, inFlight, _ := q.counts()
	if b.flaw == looseLimit {
		inFlight--
	}
	room := min(in.MaxNumberOfMessages, modelLimit-inFlight)
	if room <= 0 && in.WaitTimeSeconds == 0 && !q.fifo() {
		return refusal("OverLimit")
	}
	var messages []output
	locked, begun := map[string]bool{}, map[string]bool{}
	for _, m := range slices.Clone(q.messages) {
		switch {
		case len(messages) >= room || locked[m.group]:
		case m.hidden():
			locked[m.group] = q.fifo() && (b.flaw != headLock || !begun[m.group])
		case !b.bury(q, m):
			messages, begun[m.group] = append(messages, b.deliver(q, m, in)), true
		}
	}
	if messages == nil {
		return output{}
	}
	return output{"Messages": messages}
}

// bury moves m to the dead-letter queue if it was received too often, and reports whether it did.
func (b *model) bury(q *modelQueue, m *modelMessage) bool {
	var policy struct {
		DeadLetterTargetArn string
		MaxReceiveCount     int
	}
	if json.Unmarshal([]byte(q.attributes["RedrivePolicy"]), &policy) != nil {
		return false
	}
	if m.count < policy.MaxReceiveCount || b.flaw == extraReceive && m.count == policy.MaxReceiveCount {
		return false
	}
	q.remove(m)
	if b.flaw != dropsDead {
		b.queues[policy.DeadLetterTargetArn].add(*m)
	}
	return true
}

func (b *model) deliver(q *modelQueue, m *modelMessage, in input) output {
	m.count++
	visibility := cmp.Or(in.VisibilityTimeout, q.seconds("VisibilityTimeout")).duration()
	switch {
	case b.flaw == slowTimeouts:
		visibility += 20 * time.Second
	case b.flaw == endlessTimeouts && m.count == 2:
		visibility = time.Hour
	}
	handle := b.unique() + "@" + in.node
	m.due, m.handles = time.Now().Add(visibility), append(m.handles, handle)
	return output{"MessageId": m.id, "ReceiptHandle": handle, "Body": m.body, "MD5OfBody": md5Of(m.body), "Attributes": output{
		"ApproximateReceiveCount": fmt.Sprint(m.count), "SentTimestamp": fmt.Sprint(m.sent.UnixMilli()),
		"MessageGroupId": m.group, "MessageDeduplicationId": m.dedup, "SequenceNumber": fmt.Sprint(m.sequence),
	}}
}

func (b *model) useHandle(action string, q *modelQueue, in input) output {
	if _, issuer, ok := strings.Cut(in.ReceiptHandle, "@"); !ok || b.flaw == localHandles && issuer != in.node {
		return refusal("ReceiptHandleIsInvalid")
	}
	i := slices.IndexFunc(q.messages, func(m *modelMessage) bool { return slices.Contains(m.handles, in.ReceiptHandle) })
	if i < 0 && action == "DeleteMessage" {
		return output{}
	}
	if i < 0 {
		return refusal("InvalidParameterValue")
	}
	m := q.messages[i]
	newest := in.ReceiptHandle == m.handles[len(m.handles)-1] || b.flaw == staleHandles
	switch {
	case q.fifo() && (!newest || !m.hidden()):
		return refusal("InvalidParameterValue")
	case action == "ChangeMessageVisibility":
		m.due = time.Now().Add(in.VisibilityTimeout.duration())
	case b.flaw != ignoresDelete || m.count > 1:
		q.remove(m)
	}
	return output{}
}

// runTasks lets each move task move one message.
func (b *model) runTasks() {
	for _, q := range b.queues {
		i := slices.IndexFunc(q.messages, func(m *modelMessage) bool { return !m.hidden() })
		if q.task == nil || i < 0 {
			q.task = nil
			continue
		}
		q.task.add(modelMessage{id: b.unique(), body: q.messages[i].body, sent: time.Now()})
		if b.flaw == copyingTask {
			q.task = nil
		} else {
			q.remove(q.messages[i])
		}
	}
}

// restart simulates a restart, corrupting the state according to b.flaw.
func (b *model) restart() {
	for name, q := range b.queues {
		switch b.flaw {
		case losesQueues:
			delete(b.queues, name)
		case losesAcked:
			q.messages = q.messages[:max(len(q.messages)-2, 0)]
		case losesIDs:
			clear(q.known)
		case losesSequence:
			q.sequence = 0
		}
		for _, m := range q.messages {
			switch {
			case b.flaw == losesDeadlines && m.count > 0, b.flaw == losesDelays && m.count == 0:
				m.due = time.Now()
			case b.flaw == losesCounts:
				m.count = 0
			case b.flaw == damagesBodies:
				m.body = strings.ToUpper(m.body)
			case b.flaw == newTimestamps:
				m.sent = time.Now()
			}
		}
	}
}
