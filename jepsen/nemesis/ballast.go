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

// ballastName is that of the queue by which faults make load. No history knows it.
const ballastName = "nemesis-ballast"

// large is the size of messages that are to fill the log.
const large = 64 << 10

// ballast is that queue, through one node.
type ballast struct {
	*sqs.Client
	url *string
}

// newBallast has Heal delete the queue, which is yet to be created.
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

// send returns how many of count messages of a size were taken. After a failure it waits a little.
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

// pushLog makes the log grow until done: by so many bytes quickly, and then by small entries.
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
			if sent >= entriesUnderWay && sent < entriesUnderWay+bytes/large { // behind all that a node may have already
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

// holdWriting is hold with one write, and so many bytes more: an idle node does not notice its disk.
func (in *injection) holdWriting(ctx context.Context, bytes int) error {
	b := in.newBallast(in.Others(in.target)[0])
	defer background(ctx, func(ctx context.Context) {
		for err := b.create(ctx); err == nil && bytes > 0; err = ctx.Err() {
			bytes -= large * b.send(ctx, 1, large)
		}
	})()
	return in.hold(ctx)
}

// background runs f until stop is called, which waits for its end.
func background(ctx context.Context, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { f(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}
