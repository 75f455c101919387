package nemesis

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/fault"
)

// ballastName is the name of the queue that faults use to generate load. Its traffic is not recorded in the history.
const ballastName = "nemesis-ballast"

// large is the size in bytes of the messages that are sent to fill the log.
const large = 64 << 10

// ballast is a client of the load-generating queue (ballastName) that talks to a single node.
type ballast struct {
	*sqs.Client
	url *string
}

// newBallast returns a client for the ballast queue and has Heal delete the queue. It does not create the queue.
func (in *injection) newBallast(via *fault.Node) ballast {
	transport := in.Transport()
	b := ballast{
		Client: sqs.New(sqs.Options{
			BaseEndpoint: new(via.Endpoint()), Region: "us-east-1", HTTPClient: &http.Client{Transport: transport},
			Retryer: aws.NopRetryer{}, DisableMessageChecksumValidation: true,
		}),
		url: new(via.Endpoint() + "/000000000000/" + ballastName),
	}
	in.leftovers = append(in.leftovers, func(ctx context.Context) error {
		defer transport.CloseIdleConnections()
		return await(ctx, func() bool {
			_, err := b.DeleteQueue(ctx, &sqs.DeleteQueueInput{QueueUrl: b.url})
			_, gone := errors.AsType[*types.QueueDoesNotExist](err)
			return err == nil || gone
		})
	})
	return b
}

func (b ballast) create(ctx context.Context) error {
	return await(ctx, func() bool {
		_, err := b.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: new(ballastName)})
		return err == nil
	})
}

// send sends count messages of the given size and returns how many were accepted. It backs off briefly on failure.
func (b ballast) send(ctx context.Context, count, size int) int {
	input := &sqs.SendMessageBatchInput{QueueUrl: b.url}
	for i := range count {
		input.Entries = append(input.Entries, types.SendMessageBatchRequestEntry{Id: new(fmt.Sprint(i)), MessageBody: new(strings.Repeat("x", size))})
	}
	output, err := b.SendMessageBatch(ctx, input)
	if err != nil {
		ctxtime.Sleep(ctx, poll)
		return 0
	}
	return len(output.Successful)
}

// commit succeeds only if the cluster commits a new log entry.
func (b ballast) commit(ctx context.Context) error {
	if _, err := b.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: new(ballastName)}); err != nil {
		return err
	}
	_, err := b.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: b.url, MessageBody: new("x")})
	return err
}

// pushLog grows the Raft log until done returns true: quickly by the given number of bytes, then with small entries.
func (in *injection) pushLog(ctx context.Context, via *fault.Node, bytes int, done func() bool) error {
	if done() {
		return nil
	}
	b := in.newBallast(via)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer background(ctx, func(ctx context.Context) {
		if b.create(ctx) != nil {
			return
		}
		for sent := 0; ctx.Err() == nil; {
			size := 1
			if sent >= entriesUnderWay && sent < entriesUnderWay+bytes/large { // start after any entries that a node may already have
				size = large
			}
			sent += b.send(ctx, 1, size)
		}
	})()
	if await(ctx, done) != nil {
		return fmt.Errorf("%w: the log did not advance far enough in %v", errMissed, timeout)
	}
	return nil
}

// holdWriting is like hold, but also makes one write and then sends the given number of bytes, because an idle node
// does not notice a disk fault.
func (in *injection) holdWriting(ctx context.Context, bytes int) error {
	b := in.newBallast(in.Others(in.target)[0])
	defer background(ctx, func(ctx context.Context) {
		for err := b.create(ctx); err == nil && bytes > 0; err = ctx.Err() {
			bytes -= large * b.send(ctx, 1, large)
		}
	})()
	return in.hold(ctx)
}

// background runs f in a goroutine. The returned stop function cancels f's context and waits for f to return.
func background(ctx context.Context, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { f(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}
