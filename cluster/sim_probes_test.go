package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"holdfast.internal/cluster/line"
	"holdfast.internal/iam"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/history"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

const (
	simProbedQueue     = "probed"  // empty most of the time
	simScratchQueue    = "scratch" // repeatedly created and deleted; dead-letter queue of simProbedQueue
	simScratchTopic    = "scratch"
	simVisibilityQueue = "lease" // used only by sendThenPoll
)

// simProbes drives clients that have no model of their own; simAudit checks their responses. They read, change
// resources, and send bursts of requests through the nodes that faults target.
type simProbes struct {
	w    *simWorld
	load *simLoad

	mu      sync.Mutex
	stopped bool // true whenever run is not active, including before it starts
	running sync.WaitGroup
}

// simReads returns the linearizable read commands that query the given queues and topics.
func simReads(queues, topics []string) []raftfsm.Command {
	reads := []raftfsm.Command{
		sqs.ListQueues{Account: simAccount, Limit: 100}, sns.ListTopics{Account: simAccount, Limit: 100}, sns.ListSubscriptions{Account: simAccount, Limit: 100},
	}
	for _, name := range queues {
		key := simQueueKey(name)
		reads = append(reads,
			sqs.GetQueueAttributes{Queue: key}, sqs.ListQueueTags{Queue: key},
			sqs.ListDeadLetterSourceQueues{Queue: key, Limit: 10}, sqs.ListMessageMoveTasks{Source: key, Limit: 10},
		)
	}
	for _, name := range topics {
		key := simTopicKey(name)
		reads = append(reads, sns.GetTopicAttributes{Topic: key}, sns.ListTagsForResource{Topic: key}, sns.ListSubscriptionsByTopic{Topic: key, Limit: 100})
	}
	return reads
}

func (s *simProbes) setUp() error {
	return s.load.newClient().runAll(sqs.CreateQueue{Queue: simQueueKey(simProbedQueue)}, sqs.CreateQueue{Queue: simQueueKey(simVisibilityQueue)})
}

// run runs the clients until ctx is done, then waits for their outstanding requests.
func (s *simProbes) run(ctx context.Context) {
	s.mu.Lock()
	s.stopped = false
	s.mu.Unlock()
	s.load.play(ctx, s.roles(), 500*time.Millisecond)
	s.mu.Lock()
	s.stopped = true
	s.mu.Unlock()
	s.running.Wait()
}

func (s *simProbes) roles() []simRole {
	return []simRole{s.read, s.read, s.read, s.change, s.change, s.change, s.send, s.poll, s.poll, s.sync, s.queryLeader}
}

// start starts a client that sends its requests to n. It does nothing once the probes have stopped.
func (s *simProbes) start(n *Node, role simRole) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopped {
		c := s.load.newClient()
		c.node = n
		s.running.Go(func() { role(c) })
	}
}

// burst starts clients in the given roles on n, at the given mean interval, for the duration d.
func (s *simProbes) burst(ctx context.Context, n *Node, d, interval time.Duration, roles ...simRole) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	for r := s.load.newClient().random; ctxtime.Sleep(ctx, between(r, 0, 2*interval)); {
		s.start(n, oneOf(r, roles...))
	}
}

// do makes a request, sometimes with a very short client timeout, and reports whether it succeeded.
func (s *simProbes) do(c *simClient, request simRequest) bool {
	if c.random.IntN(6) == 0 {
		c.timeout = between(c.random, time.Microsecond, oneOf(c.random, 4*s.w.plan.latency+s.w.plan.syncLatency, time.Second))
	}
	return c.do(request)
}

// guard sometimes adds preconditions to command. Access control is off in the simulation, so a command whose
// preconditions say that it is enforced must be rejected.
func (s *simProbes) guard(c *simClient, command raftfsm.Command) simRequest {
	if c.random.IntN(4) > 0 {
		return simCommand(command)
	}
	guarded := &raftfsm.Guarded{Premises: raftfsm.Premises{Enforced: c.random.IntN(2) == 0}, Command: command}
	return func(ctx context.Context, n *Node, entries []history.Operation) error {
		err := simCommand(guarded)(ctx, n, entries)
		if err == nil && guarded.Premises.Enforced {
			s.w.failf("response: %s accepts %T although its preconditions do not hold", n.config.NodeName, command)
		}
		return err
	}
}

// read makes several reads at once, so that a follower forwards them in one batch.
func (s *simProbes) read(c *simClient) {
	reads := simReads([]string{simProbedQueue, simScratchQueue}, []string{simScratchTopic})
	c.do(func(ctx context.Context, n *Node, _ []history.Operation) error {
		var clients sync.WaitGroup
		defer clients.Wait()
		for range c.random.IntN(4) {
			request := s.guard(c, oneOf(c.random, reads...))
			clients.Go(func() { request(ctx, n, nil) })
		}
		return s.guard(c, oneOf(c.random, reads...))(ctx, n, nil)
	})
}

// change makes a random change to a queue or topic, of a kind that no other client makes. Many are rejected.
func (s *simProbes) change(c *simClient) {
	probed, scratch, topic := simQueueKey(simProbedQueue), simQueueKey(simScratchQueue), simTopicKey(simScratchTopic)
	text, number := fmt.Sprint("client-", c.process), fmt.Sprint(1+c.random.IntN(20))
	policy := fmt.Sprintf(`{"Statement":[{"Sid":"s%d","Effect":"Allow","Principal":"*","Action":"*","Resource":"*"}]}`, c.process)
	account := fmt.Sprintf("%012d", 1+c.random.IntN(2))
	redrive := simQueue{name: simProbedQueue}
	redrive.MovesTo, redrive.MaxReceiveCount = simScratchQueue, 1
	set := func(queue sqs.QueueKey, attributes ...sqs.Attribute) raftfsm.Command {
		return sqs.SetQueueAttributes{Queue: queue, Attributes: attributes}
	}
	s.do(c, s.guard(c, oneOf[raftfsm.Command](c.random,
		sqs.TagQueue{Queue: probed, Tags: []sqs.Tag{{Key: "writer", Value: text}}},
		sqs.TagQueue{Queue: scratch, Tags: []sqs.Tag{{Key: number, Value: text}}},
		sqs.CreateQueue{Queue: scratch},
		sqs.CreateQueue{Queue: scratch, Tags: []sqs.Tag{{Key: "creator", Value: text}}},
		sqs.DeleteQueue{Queue: scratch},
		sqs.PurgeQueue{Queue: scratch},
		set(probed, redrive.create().(sqs.CreateQueue).Attributes...),
		set(scratch, sqs.Attribute{Name: sqs.Policy, Value: policy}),
		set(scratch, sqs.Attribute{Name: oneOf(c.random, sqs.DelaySeconds, sqs.VisibilityTimeout, sqs.ReceiveMessageWaitTimeSeconds), Value: number}),
		sqs.StartMessageMoveTask{Source: scratch, Task: c.newMessageID(), Destination: oneOf(c.random, nil, &probed), MaxPerSecond: c.random.IntN(2)},
		sns.CreateTopic{Topic: topic},
		sns.DeleteTopic{Topic: topic},
		sns.TagResource{Topic: topic, Tags: []sns.Tag{{Key: number, Value: text}}},
		sns.SetTopicAttributes{Topic: topic, Attribute: sns.Attribute{Name: sns.DisplayName, Value: text}},
		sns.Subscribe{Topic: topic, Subscription: c.newMessageID(), Owner: simAccount, Protocol: sns.SQS, Endpoint: simARN("sqs", text)},
		iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: account, Name: "account-" + account}}},
		iam.Update{Changes: []iam.Change{iam.CreateUser{Account: account, User: text}}},
	)))
}

func (s *simProbes) send(c *simClient) {
	s.do(c, c.sendTo(oneOf(c.random, simProbedQueue, simProbedQueue, simScratchQueue), c.random.IntN(8) == 0))
}

// sendTo returns a simRequest that sends one message, without recording it in the history.
func (c *simClient) sendTo(queue string, large bool) simRequest {
	body := fmt.Append(nil, c.process)
	if large {
		body = append(body, make([]byte, smallContents)...)
	}
	id := c.newMessageID()
	command := sqs.SendMessageBatch{Queue: simQueueKey(queue), Entries: []sqs.SendEntry{{MessageID: id, Size: len(body)}}}
	return simCommand(command, sqs.AppendContent(nil, &sqs.Content{MessageID: id, Body: body}))
}

// poll receives messages and usually deletes them. Some clients disconnect while they wait.
func (s *simProbes) poll(c *simClient) {
	p := simPoll(oneOf(c.random, simProbedQueue, simProbedQueue, simProbedQueue, simScratchQueue), oneOf(c.random, 0, c.seconds(1, 3)))
	if c.random.IntN(6) == 0 {
		p.Alive = simAliveFor(between(c.random, 0, p.Wait))
	}
	p.Premises.Enforced = c.random.IntN(20) == 0
	if d, ok := s.receive(c, p); ok && len(d.Messages) > 0 && c.random.IntN(4) > 0 {
		command := sqs.DeleteMessageBatch{Queue: p.Command.Queue}
		for _, m := range d.Messages {
			command.Receipts = append(command.Receipts, m.Receipt)
		}
		s.do(c, simCommand(command))
	}
}

// sendThenPoll sends a message, waits until a leader lease can no longer justify a stale empty response, and then polls
// the node polled.
func (s *simProbes) sendThenPoll(c *simClient, polled *Node) {
	if !c.do(c.sendTo(simVisibilityQueue, false)) {
		return
	}
	time.Sleep(leaseLength)
	p := simPoll(simVisibilityQueue, 0)
	p.Command.VisibilityTimeout = time.Hour // leaves the queue empty for the next client
	c.node = polled
	s.receive(c, p)
}

func simPoll(queue string, wait time.Duration) line.Poll {
	return line.Poll{Command: sqs.ReceiveMessage{Queue: simQueueKey(queue), MaxMessages: 10, VisibilityTimeout: 2 * time.Second}, Wait: wait}
}

// simAliveFor returns a line.Poll.Alive function for a client that disconnects after d.
func simAliveFor(d time.Duration) func() bool {
	leaves := time.Now().Add(d)
	return func() bool { return time.Now().Before(leaves) }
}

func (s *simProbes) receive(c *simClient, p line.Poll) (d Delivery, ok bool) {
	o := c.call(func(ctx context.Context, n *Node, _ []history.Operation) (err error) {
		d, err = simAuditOf(ctx).poll(ctx, n, p)
		return err
	}, []history.Operation{{Wait: p.Wait}})[0]
	if p.Premises.Enforced && len(d.Messages) > 0 {
		s.w.failf("response: %s delivers messages although the preconditions of the receive do not hold", o.Node)
	}
	return d, o.Outcome == history.OK
}

func (s *simProbes) sync(c *simClient) { s.do(c, s.syncRequest) }

// syncRequest checks that after Node.Sync, the node has applied every entry that was acknowledged before the call.
func (s *simProbes) syncRequest(ctx context.Context, n *Node, _ []history.Operation) error {
	floor := simAuditOf(ctx).acknowledgedBy(s.w.now())
	err := n.Sync(ctx)
	if applied := n.machine.AppliedIndex(); err == nil && applied < floor && s.w.isRunning(n) {
		s.w.failf("stale-read: %s is at entry %d after Sync, but entry %d was acknowledged before", n.config.NodeName, applied, floor)
	}
	return err
}

// simLeaderResponse is the response to the leader query of the simulation.
type simLeaderResponse struct {
	Input  time.Duration
	Member string
	Leads  bool
}

// newLeaderQuery registers the simulation's leader query on a node that has just started.
func (p *simProcess) newLeaderQuery(n *Node) func(context.Context, time.Duration) (simLeaderResponse, error) {
	return NewLeaderQuery(n, "simulation", func(input time.Duration) simLeaderResponse {
		return simLeaderResponse{input, p.name, n.group.leading.Load()}
	})
}

func (s *simProbes) queryLeader(c *simClient) { s.do(c, s.leaderQueryRequest) }

// leaderQueryRequest checks that a leader query is executed, with the right input, by a node that acts as leader. That
// node may have been deposed, because leader queries are not linearizable.
func (s *simProbes) leaderQueryRequest(ctx context.Context, n *Node, _ []history.Operation) error {
	p, input := s.w.processOf(n), s.w.now()
	if p == nil {
		return errors.New("the node has crashed")
	}
	response, err := p.leaderQuery(ctx, input)
	if err == nil && (response.Input != input || !response.Leads) {
		s.w.failf("read: the leader query %v at %s returns %+v", input, p.name, response)
	}
	return err
}

// checkService checks that eventually every node serves every kind of request in time, including a follower that
// reaches the leader only through another member. All faults must have ended.
func (s *simProbes) checkService() {
	w, r := s.w, s.w.random("service")
	w.await("service by all members", simLivenessLimit, func() error {
		nodes := s.load.nodes()
		errs := make([]error, len(nodes))
		var clients sync.WaitGroup
		for i, n := range nodes {
			clients.Go(func() { errs[i] = s.useNode(n, false) })
		}
		clients.Wait()
		return errors.Join(errs...)
	})
	if len(w.running()) < 3 || r.IntN(2) == 0 {
		return
	}
	w.await("service through a relay", simLivenessLimit, func() error {
		follower, _, repair := w.cutFollowerOff(w.t.Context(), r)
		defer repair()
		if follower == nil {
			return errors.New("no follower relays its requests")
		}
		return s.useNode(follower.node, true)
	})
	w.reach("service through a relay")
}

func (s *simProbes) useNode(n *Node, relayed bool) error {
	newClient := func() *simClient {
		c := s.load.newClient()
		c.node = n
		return c
	}
	c := newClient()
	queue := fmt.Sprint("served-", c.process)
	requests := []simRequest{
		simCommand(sqs.CreateQueue{Queue: simQueueKey(queue)}), simCommand(sqs.GetQueueAttributes{Queue: simQueueKey(queue)}), s.leaderQueryRequest,
	}
	if !relayed { // a relayed follower gets no entries, so it cannot sync
		requests = append(requests, s.syncRequest)
	}
	for i, request := range requests {
		if o := c.call(request, make([]history.Operation, 1))[0]; o.Outcome != history.OK {
			return fmt.Errorf("request %d to %s: %s", i, o.Node, o.Error)
		}
	}
	// The first poll is ahead in the long-poll queue, but its client disconnects before the message arrives.
	toLeader, toMajority := s.w.roundTrips(n, relayed)
	step := 150*time.Millisecond + toLeader
	abandoned, send := simPoll(queue, time.Minute), c.sendTo(queue, c.random.IntN(2) == 0)
	abandoned.Alive = simAliveFor(step)
	var others sync.WaitGroup
	defer others.Wait()
	others.Go(func() { s.receive(newClient(), abandoned) })
	time.Sleep(step)
	others.Go(func() {
		time.Sleep(step)
		newClient().do(send)
	})
	// The delivery takes four round trips to the leader: the send's request with the poll's response, the turn of each
	// poll, and the fetch of a large body. The send and the receive each take a commit of up to two round trips, because
	// an entry waits for a response while raftguard.MaxRPCsInFlight requests are open.
	delivery := 700*time.Millisecond + 4*toLeader + 2*2*toMajority
	wait := step + delivery + step // the last step tells a poll that was woken from one whose wait time ended
	poll := simPoll(queue, wait)
	poll.Command.VisibilityTimeout = 2 * wait
	for _, want := range []struct {
		messages int
		within   time.Duration
	}{{1, wait - step}, {0, 2*wait - step}} {
		began := time.Now()
		d, ok := s.receive(c, poll)
		if took := time.Since(began); !ok || len(d.Messages) != want.messages || took > want.within {
			return fmt.Errorf("a long poll at %s took %v for %d messages, want %+v; success: %t", n.config.NodeName, took, len(d.Messages), want, ok)
		}
	}
	return nil
}

// leader returns the process that acts as the leader of the latest term, or nil.
func (w *simWorld) leader() *simProcess {
	var m *simMember
	w.locked(func() { m = w.memberOf(w.raft.leaders[w.raft.latestTerm()].id()) })
	running := w.running()
	if i := slices.IndexFunc(running, func(p *simProcess) bool { return p.simMember == m && p.node.group.leading.Load() }); i >= 0 {
		return running[i]
	}
	return nil
}
