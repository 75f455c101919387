package sqsapi

import (
	"bytes"
	"crypto/sha256"
	"strconv"

	"holdfast.internal/internal/services/sqs/sqsdraft"
	"holdfast.internal/pure/fields"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

var (
	headerInvocationID = []byte("Amz-Sdk-Invocation-Id") // identical in all retries of one SDK call
	headerSDKRequest   = []byte("Amz-Sdk-Request")       // such as "attempt=2; max=3"
)

// sendCommand returns the command that sends a batch. If the cluster and the client support it, that is a SendAttempt,
// which stores the messages only once across SDK retries. FIFO queues have their own deduplication.
func sendCommand(r *request, batch sqs.SendMessageBatch, messages ...sqsdraft.Message) raftfsm.Command {
	// SendRetryWindow is always 0 before the state version that introduces SendAttempt.
	if r.Settings.Rules.SendRetryWindow == 0 || sqs.IsFIFO(batch.Queue.Name) {
		return batch
	}
	header := &r.HTTP.Request.Header
	invocation, attempt := header.PeekCanonical(headerInvocationID), attemptNumber(header.PeekCanonical(headerSDKRequest))
	if len(invocation) == 0 || attempt < 1 {
		return batch
	}
	return sqs.SendAttempt{Batch: batch, Call: callID(invocation, messages), Retry: attempt > 1}
}

// attemptNumber returns the attempt number in an Amz-Sdk-Request header, or 0 if there is none.
func attemptNumber(header []byte) int {
	for pair := range bytes.SplitSeq(header, []byte(";")) {
		if value, ok := bytes.CutPrefix(bytes.TrimSpace(pair), []byte("attempt=")); ok {
			if n, err := strconv.Atoi(string(value)); err == nil {
				return n
			}
		}
	}
	return 0
}

// callID hashes the SDK's invocation ID with the content and parameters of the messages. It omits the request's trace
// header, which tracers and load balancers change on each attempt. Nodes compare these IDs, so changing the hash lets
// retries be stored twice during a rolling upgrade.
func callID(invocation []byte, messages []sqsdraft.Message) sqs.CallID {
	const usualSize = 128 // typical number of bytes hashed per message
	f := fields.Walk{Data: make([]byte, 0, usualSize*len(messages))}
	f.Bytes(invocation)
	for i := range messages {
		m := &messages[i]
		f.Text(m.Content.SenderID)
		f.Text(m.Content.GroupID)
		f.Bool(m.Delayed)
		f.Int(int(m.Delay))
		f.Fixed(m.Content.BodyMD5[:])
		f.Fixed(m.Content.AttributesMD5[:])
		f.Fixed(m.SystemMD5[:])
	}
	sum := sha256.Sum256(f.Data)
	return sqs.CallID(sum[:len(sqs.CallID{})])
}
