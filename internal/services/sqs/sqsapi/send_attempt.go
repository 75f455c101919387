package sqsapi

import (
	"bytes"
	"crypto/sha256"
	"strconv"

	"holdfast.internal/pure/fields"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

var (
	headerInvocationID = []byte("Amz-Sdk-Invocation-Id") // the same in all attempts of a call
	headerSDKRequest   = []byte("Amz-Sdk-Request")       // such as "attempt=2; max=3"
)

// sendCommand is the command for a batch of sealed messages: one that is stored once over
// its retries, if the cluster and the client allow that. FIFO queues deduplicate by themselves.
func sendCommand(r *request, batch sqs.SendMessageBatch, messages ...message) raftfsm.Command {
	// There is no window before the state version that has SendAttempt.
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

// attemptNumber reads the attempt out of headerSDKRequest; 0 if it names none.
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

// callID hashes the client's id with all that it says of its messages. The request's trace
// header is left out: tracers and load balancers give each attempt another. Nodes compare
// these ids, so a change here lets retries be stored twice while an upgrade rolls.
func callID(invocation []byte, messages []message) sqs.CallID {
	const usualSize = 128 // of what is hashed for a message
	f := fields.Walk{Data: make([]byte, 0, usualSize*len(messages))}
	f.Bytes(invocation)
	for i := range messages {
		m := &messages[i]
		f.Text(m.content.SenderID)
		f.Text(m.content.GroupID)
		f.Bool(m.delayed)
		f.Int(int(m.delay))
		f.Fixed(m.content.BodyMD5[:])
		f.Fixed(m.content.AttributesMD5[:])
		f.Fixed(m.systemMD5[:])
	}
	sum := sha256.Sum256(f.Data)
	return sqs.CallID(sum[:len(sqs.CallID{})])
}
