package awsapi

import (
	"bytes"
	"context"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/budget"
	"holdfast.internal/internal/lib/bufpool"
	"holdfast.internal/sqs"
)

// receivedWait is how long a receive waits for the response budget once it has its messages. It is
// longer than memoryWait because the receive has already taken a log entry, and releasing it takes another.
const receivedWait = 20 * time.Second

// responseLease returns the memory lease of the response, creating it on first use.
func (r *Request) responseLease() *budget.Lease {
	if r.response == nil {
		r.response = r.server.budgets.responses.Lease()
	}
	return r.response
}

// carryOutRead is carryOut for an action that changes nothing. If its response does not fit the
// budget, it drops the response, waits for that much memory and runs the action again.
func (r *Request) carryOutRead() error {
	if err := r.carryOut(nil); err != nil || r.Out == nil {
		return err
	}
	buf := r.endResponse()
	size := cap(buf)
	if size <= freeBuffer || r.responseLease().TryResize(size) {
		setBody(&r.HTTP.Response, buf)
		return nil
	}
	r.startOver()
	if !r.server.resize(r.response, size) {
		return errResponseMemory
	}
	return r.carryOut(nil)
}

// ReserveResponse charges size bytes to the response budget until the action returns. It is for a
// read-only action that needs much memory to compute its response. Size is the total, not an increment.
func (r *Request) ReserveResponse(size int) error {
	if size > freeBuffer && !r.server.resize(r.responseLease(), size) {
		return errResponseMemory
	}
	return nil
}

// chargeResponse makes the lease match the complete response. The action may have had its effect,
// so the response is sent even if it does not fit.
func (r *Request) chargeResponse() {
	size := cap(r.HTTP.Response.Body())
	if size <= freeBuffer {
		r.response.Release()
		r.response = nil
	} else if l := r.responseLease(); !l.TryResize(size) { // a failed TryResize causes stalled clients to be aborted
		l.Set(size)
	}
}

type receiveMemory struct{ *Request }

// Reserve implements line.Memory. It reserves memory for the received messages and for their copy in the response.
func (r receiveMemory) Reserve(queue sqs.QueueKey, contents int) error {
	size := 2 * contents
	if r.responseLease().TryResize(size) {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.server.context, receivedWait)
	defer cancel()
	if r.server.receivers.inTurn(ctx, queue, func() error { return r.response.Resize(ctx, size) }) != nil || !r.alive()() {
		return errResponseMemory
	}
	return nil
}

// growResponse restarts the empty response of a receive in a buffer that is large enough.
func (r *Request) growResponse(messages []cluster.Message) {
	const perMessage = 1 << 10 // response bytes per message, excluding its content
	contents := 0
	for i := range messages {
		contents += len(messages[i].Content)
	}
	size := contents + len(messages)*perMessage
	if size <= freeBuffer {
		return
	}
	for i := range messages {
		size += r.escapeOverhead(messages[i].Content)
	}
	if r.response != nil {
		// Escapes can exceed what was reserved. The messages are returned even if the wait times out.
		r.server.resize(r.response, contents+bufpool.Capacity(size))
	}
	r.dropResponse()
	r.beginResponse(bufpool.Get(size))
}

// escapeOverhead estimates how much longer a text becomes in a response.
func (r *Request) escapeOverhead(text []byte) (overhead int) {
	escaped, each := "\"\\\n\r\t", len(`\"`)-1
	if r.Format == (queryXML{}) {
		escaped, each = "\"&<>\r", len("&quot;")-1
	}
	for i := range len(escaped) {
		overhead += each * bytes.Count(text, []byte{escaped[i]})
	}
	return overhead
}

// awaitEarlierReceives delays a receive while earlier receives on the same queue wait for memory. Otherwise it would
// make messages invisible that it cannot return yet.
func (r *Request) awaitEarlierReceives(queue sqs.QueueKey) error {
	s := r.server
	if !s.receivers.isBusy(queue) {
		return nil
	}
	began := s.config.Now()
	ctx, cancel := context.WithTimeout(s.context, memoryWait)
	defer cancel()
	if s.receivers.inTurn(ctx, queue, func() error { return nil }) != nil || !r.alive()() {
		return errResponseMemory
	}
	r.waited += s.config.Now().Sub(began)
	return nil
}
