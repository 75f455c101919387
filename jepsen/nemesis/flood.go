package nemesis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

const (
	idleConnections     = 5000
	drippingConnections = 500
	parkedPolls         = 2000
	longBacklog         = 1_000_000
	floodClients        = 16
	fullBatch           = 10
)

// crowd calls f repeatedly from floodClients goroutines. Each stops when f returns false or the time limit expires.
func crowd(ctx context.Context, limit time.Duration, f func(context.Context) bool) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var clients sync.WaitGroup
	for range floodClients {
		clients.Go(func() {
			for more := true; more && ctx.Err() == nil; {
				more = f(ctx)
			}
		})
	}
	clients.Wait()
}

// connect opens up to count connections to the target's API port and writes the string say to each.
func (in *injection) connect(ctx context.Context, count int, say string) ([]net.Conn, error) {
	var mu sync.Mutex
	var conns []net.Conn
	var tried atomic.Int64
	crowd(ctx, timeout/6, func(ctx context.Context) bool {
		if tried.Add(1) > int64(count) {
			return false
		}
		if conn, err := in.Dial(ctx, "tcp", strings.TrimPrefix(in.target.Endpoint(), "http://")); err == nil {
			_ = conn.(*net.TCPConn).SetLinger(0) // leaves no ports in TIME_WAIT
			_, _ = io.WriteString(conn, say)     // the node may close the connection to shed load
			mu.Lock()
			defer mu.Unlock()
			conns = append(conns, conn)
			in.undo.push(conn.Close)
		}
		return true
	})
	if len(conns) == 0 {
		return nil, fmt.Errorf("%w: no connection", errMissed)
	}
	in.note("%d connections", len(conns))
	return conns, nil
}

func (in *injection) floodConnections(ctx context.Context) error {
	dripping, err := in.connect(ctx, drippingConnections, "POST / HTTP/1.1\r\nX-Slow: ")
	if err != nil {
		return err
	}
	if _, err := in.connect(ctx, idleConnections, ""); err != nil {
		return err
	}
	return in.alternate(ctx, time.Second, time.Second, func(bool) error {
		for _, conn := range dripping {
			_, _ = io.WriteString(conn, "x") // the node may have closed the connection
		}
		return nil
	})
}

func (in *injection) floodPolls(ctx context.Context) error {
	b := in.newBallast(in.target)
	if err := in.mustRecover(ctx, b.create); err != nil {
		return err
	}
	body := fmt.Sprintf(`{"QueueUrl":%q,"WaitTimeSeconds":20}`, *b.url)
	request := fmt.Sprintf("POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: AmazonSQS.ReceiveMessage\r\n"+
		"Content-Type: application/x-amz-json-1.0\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	if _, err := in.connect(ctx, parkedPolls, request); err != nil {
		return err
	}
	return in.hold(ctx)
}

// hoardMessages receives messages without deleting them until it reaches the in-flight limit, or for at most five times
// the step's Hold duration.
func (in *injection) hoardMessages(ctx context.Context) error {
	b := in.newBallast(in.target)
	if err := in.mustRecover(ctx, b.create); err != nil {
		return err
	}
	var held atomic.Int64
	var refused atomic.Bool
	crowd(ctx, 5*in.step.Hold, func(ctx context.Context) bool {
		b.send(ctx, fullBatch, 1)
		output, err := b.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: b.url, MaxNumberOfMessages: fullBatch, VisibilityTimeout: 3600})
		if err == nil {
			held.Add(int64(len(output.Messages)))
		} else if _, over := errors.AsType[*types.OverLimit](err); over {
			refused.Store(true)
		}
		return !refused.Load()
	})
	in.note("%d in flight", held.Load())
	if refused.Load() {
		in.note("OverLimit")
	}
	if held.Load() == 0 {
		return errMissed
	}
	return ctx.Err()
}

func (in *injection) backlog(ctx context.Context) error {
	b := in.newBallast(in.target)
	if err := in.mustRecover(ctx, b.create); err != nil {
		return err
	}
	var sent atomic.Int64
	crowd(ctx, in.step.Hold, func(ctx context.Context) bool { return sent.Add(int64(b.send(ctx, fullBatch, 16))) < longBacklog })
	in.note("%d messages", sent.Load())
	if sent.Load() == 0 {
		return errMissed
	}
	return in.target.Kill()
}
