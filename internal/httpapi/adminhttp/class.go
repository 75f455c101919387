package adminhttp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"holdfast.internal/internal/httpapi/budget"
)

// ErrBusy reports that a request exceeded a limit that it shares with others. It can be retried.
var ErrBusy = errors.New("the admin port is busy")

// Class is a kind of request. Each class has its own limits, so that overloading one does not
// affect the others.
type Class int

// Request classes.
const (
	Control  Class = iota // status and changes, which need little memory
	Metrics               // Prometheus scrapes
	Lists                 // reads whose cost grows with the state
	Messages              // reads of message bodies
	Actions               // SQS and SNS actions, including long polls
	Pages                 // console pages, whose handlers then enter other classes
	Streams               // unbuffered responses, with a deadline for each write
)

type limits struct {
	name      string
	running   int // maximum concurrent requests; 0 for no limit
	responses int // memory budget in bytes for large responses that are being sent

	// wait is how long a large response may wait for memory. While waiting it holds a slot that small requests need, so
	// wait is nonzero only for classes that report changes or whose responses are all equally large.
	wait time.Duration
}

var classLimits = [...]limits{
	Control:  {"requests", 0, 4 << 20, maxWait},
	Metrics:  {"scrapes", 2, 4 << 20, scrapeWait},
	Lists:    {"list requests", 2, 8 << 20, 0},
	Messages: {"requests for messages", 2, 20 << 20, 0},
	Actions:  {"SQS and SNS requests", 64, 12 << 20, maxWait},
	Pages:    {"console pages", 4, 8 << 20, 0},
	Streams:  {"streams", 72, 0, 0}, // more than the 64 tails that a node allows
}

// maxWaiting is how many requests of a class can wait for a slot. It is limited because each holds a connection.
const maxWaiting = 32

// pool holds the concurrency slots and the response budget of one class.
type pool struct {
	limits    limits
	admitted  chan struct{} // a token for each request that is waiting or running
	running   chan struct{}
	responses *budget.Budget
}

func newPool(l limits) pool {
	return pool{l, make(chan struct{}, l.running+maxWaiting), make(chan struct{}, l.running), budget.New(l.responses)}
}

// Enter waits for a concurrency slot in class for the request of ctx. The caller must call leave after writing its
// response. The first class that a request enters determines how the response is sent. Outside of a Server, Enter does
// nothing.
//
// Authenticate the request and read its body first, or a slow or anonymous client could hold a slot.
func Enter(ctx context.Context, class Class) (leave func(), err error) {
	r, ok := ctx.Value(responseKey{}).(*response)
	if !ok {
		return func() {}, nil
	}
	if !r.conn.protect() {
		return nil, net.ErrClosed
	}
	if !r.classified {
		r.class, r.classified = class, true
	}
	return r.server.pools[class].enter(ctx)
}

func (p *pool) enter(ctx context.Context) (leave func(), err error) {
	if p.limits.running == 0 {
		return func() {}, nil
	}
	select {
	case p.admitted <- struct{}{}:
	default:
		return nil, p.busy()
	}
	ctx, cancel := context.WithTimeout(ctx, max(maxWait, p.limits.wait))
	defer cancel()
	select {
	case p.running <- struct{}{}:
		return func() { <-p.running; <-p.admitted }, nil
	case <-ctx.Done():
		<-p.admitted
		return nil, p.busy()
	}
}

func (p *pool) busy() error {
	return fmt.Errorf("%w: it serves %d %s at a time; try again", ErrBusy, p.limits.running, p.limits.name)
}
