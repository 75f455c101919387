package bench

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"
)

// sink is the loopback HTTP endpoint that receives the SNS deliveries of phase post.
type sink struct {
	url           string
	epoch         time.Time // origin of the timestamps in message bodies
	subscriptions int
	tokens        chan string   // subscription confirmation tokens
	underWay      chan struct{} // semaphore with one slot per publish whose deliveries are outstanding

	mu      sync.Mutex
	arrived tally
}

// measurePosts publishes to a topic with o.Queues HTTP subscriptions, with at most o.Connections publishes outstanding.
// Each delivery counts as one message and one request. Latency is measured from the start of the publish to the arrival
// of the delivery.
func measurePosts(ctx context.Context, broker *target, o Options) (*measurement, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("open sink: %w", err)
	}
	s := &sink{
		url: "http://" + listener.Addr().String(), epoch: time.Now(), subscriptions: o.Queues,
		tokens: make(chan string, o.Queues), underWay: make(chan struct{}, o.Connections),
	}
	server := &http.Server{Handler: s, ReadHeaderTimeout: timeout}
	go func() { _ = server.Serve(listener) }()
	defer func() { _ = server.Close() }()

	t := &target{endpoints: broker.endpoints, queues: []string{""}}
	defer t.deleteTopic(context.WithoutCancel(ctx)) // otherwise the broker would keep retrying deliveries to a released port
	if err := s.subscribe(ctx, t); err != nil {
		return nil, err
	}
	workers := newWorkers(t, phasePost, o)
	defer closeAll(workers)
	client, node, start := ownCPU(), processCPU(broker.pid), time.Now()
	err = s.publish(ctx, workers, start.Add(o.Duration))
	m := &measurement{elapsed: time.Since(start), clientCPU: ownCPU() - client, serverCPU: processCPU(broker.pid) - node}
	s.mu.Lock()
	defer s.mu.Unlock()
	m.add(&s.arrived)
	for _, w := range workers {
		m.add(&w.tally)
	}
	if m.requests = m.messages; err != nil || m.messages == 0 {
		return nil, fmt.Errorf("measure post: %d deliveries, %d errors: %w", m.messages, m.errors, cmp.Or(err, m.first))
	}
	return m, nil
}

// subscribe creates t's topic and its HTTP subscriptions, and confirms them.
func (s *sink) subscribe(ctx context.Context, t *target) (err error) {
	c := newConnection(t.endpoints[0])
	defer c.close()
	ask := func(parameters, element string) (string, error) {
		c.until(time.Now().Add(timeout))
		return t.ask(ctx, c, parameters, element, "<")
	}
	if t.topic, err = ask(fmt.Sprint("Action=CreateTopic&Name=bench-", s.epoch.UnixNano()), "<TopicArn>"); err != nil {
		return fmt.Errorf("create topic: %w", err)
	}
	for i := range s.subscriptions {
		if _, err := ask(fmt.Sprintf("Action=Subscribe&TopicArn=%s&Protocol=http&Endpoint=%s/%d", t.topic, s.url, i), "<SubscriptionArn>"); err != nil {
			return fmt.Errorf("subscribe: %w", err)
		}
	}
	for confirmed := map[string]bool{}; len(confirmed) < s.subscriptions; {
		select {
		case token := <-s.tokens:
			arn, err := ask("Action=ConfirmSubscription&TopicArn="+t.topic+"&Token="+token, "<SubscriptionArn>")
			if err != nil {
				return fmt.Errorf("confirm subscription: %w", err)
			}
			confirmed[arn] = true
		case <-time.After(timeout):
			return errors.New("no subscription confirmation arrived: the broker must run on this machine and allow deliveries to loopback addresses")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// publish has each worker publish at least once and until end, and then waits for the last deliveries.
func (s *sink) publish(ctx context.Context, workers []*worker, end time.Time) error {
	ctx, cancel := context.WithDeadline(ctx, end.Add(timeout))
	defer cancel()
	var group sync.WaitGroup
	for _, w := range workers {
		group.Go(func() {
			// Each worker keeps the last slot that it acquires, so no publish is outstanding once all have exited.
			for s.acquire(ctx) && (w.tally.requests == 0 || time.Now().Before(end)) {
				w.stamps = uint64(time.Since(s.epoch))
				if w.send(ctx, callPublish) == 0 {
					s.release()
				}
			}
		})
	}
	group.Wait()
	return ctx.Err()
}

func (s *sink) acquire(ctx context.Context) bool {
	select {
	case s.underWay <- struct{}{}:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

func (s *sink) release() {
	select {
	case <-s.underWay:
	default: // no slot is held, because some deliveries were duplicates
	}
}

func (s *sink) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	if r.Header.Get("X-Amz-Sns-Message-Type") == "SubscriptionConfirmation" {
		var confirmation struct{ Token string }
		if json.NewDecoder(r.Body).Decode(&confirmation) == nil {
			select {
			case s.tokens <- confirmation.Token:
			case <-r.Context().Done():
			}
		}
		return
	}
	var head [512]byte // large enough to include the timestamp at the start of the message
	n, _ := io.ReadFull(r.Body, head[:])
	_, _ = io.Copy(io.Discard, r.Body)
	_, message, _ := bytes.Cut(head[:n], []byte(`"Message" : "`))
	sent, err := strconv.ParseInt(string(message[:min(len(message), stampSize)]), 16, 64)
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.arrived.latency.record(time.Since(s.epoch) - time.Duration(sent))
	if s.arrived.messages++; s.arrived.messages%uint64(s.subscriptions) == 0 {
		s.release()
	}
}
