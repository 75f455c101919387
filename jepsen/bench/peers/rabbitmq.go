package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"holdfast.internal/jepsen/bench"
)

// syslogOnLoopback restricts to loopback the syslog socket, which a RabbitMQ node opens even if it logs elsewhere.
const syslogOnLoopback = "-syslog protocol {rfc3164,udp,[{ip,{127,0,0,1}}]}"

// rabbitServer is a RabbitMQ cluster. Clients use its first node, because the node that declares a quorum queue leads
// it.
type rabbitServer struct {
	site *site
	url  string
}

func rabbitNode(i int) string { return fmt.Sprintf("n%d@localhost", i+1) }

func startRabbitMQ(ctx context.Context, s *site) (server, error) {
	ports, err := freePorts(ctx, 2*s.nodes+1)
	if err != nil {
		return nil, err
	}
	clientPorts, nodePorts := ports[:s.nodes], ports[s.nodes:]
	if err := startPortMapper(ctx, s, ports[2*s.nodes]); err != nil {
		return nil, err
	}
	var members strings.Builder
	for i := range s.nodes {
		fmt.Fprintf(&members, "cluster_formation.classic_config.nodes.%d = %s\n", i+1, rabbitNode(i))
	}
	for i, port := range clientPorts {
		file, err := s.configure("rabbitmq.conf", map[string]string{"port": port, "members": members.String()})
		if err != nil {
			return nil, err
		}
		env := []string{
			"RABBITMQ_NODENAME=" + rabbitNode(i), "RABBITMQ_DIST_PORT=" + nodePorts[i], "RABBITMQ_CONFIG_FILE=" + file,
			"RABBITMQ_MNESIA_BASE=" + s.dir, "RABBITMQ_LOG_BASE=" + s.dir, "RABBITMQ_LOGS=-",
			"RABBITMQ_ENABLED_PLUGINS_FILE=" + filepath.Join(s.dir, "no-plugins"),
			"RABBITMQ_ALLOW_INPUT=1", // makes the script exec the node instead of running it as a child
			"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-noinput " + syslogOnLoopback,
		}
		if err := s.spawn(env, s.tool("env/lib/rabbitmq/sbin/rabbitmq-server")); err != nil {
			return nil, err
		}
	}
	if err := s.awaitPorts(ctx, clientPorts...); err != nil {
		return nil, err
	}
	// Wait for all nodes to join. A node that found no peers would silently create single-member queues.
	joined := s.command(ctx, s.tool("env/lib/rabbitmq/sbin/rabbitmqctl"), "--node", rabbitNode(0), "await_online_nodes", strconv.Itoa(s.nodes))
	if err := joined.Run(); err != nil {
		return nil, fmt.Errorf("wait for all nodes to join, see %s: %w", s.log.Name(), err)
	}
	return rabbitServer{s, "amqp://guest:guest@" + loopback(clientPorts[0])}, nil
}

// startPortMapper starts an epmd on loopback, through which the Erlang nodes find each other. Otherwise they would
// start their own epmd, which listens on all addresses and outlives them.
func startPortMapper(ctx context.Context, s *site, port string) error {
	s.env = append(s.env, "ERL_EPMD_ADDRESS=127.0.0.1", "ERL_EPMD_PORT="+port, "ERL_AFLAGS=-kernel inet_dist_use_interface {127,0,0,1}")
	if err := os.WriteFile(filepath.Join(s.dir, ".erlang.cookie"), []byte(rand.Text()), 0o400); err != nil {
		return err
	}
	if err := s.spawn(nil, s.tool("env/bin/epmd")); err != nil {
		return err
	}
	return s.awaitPorts(ctx, port)
}

func (r rabbitServer) load(ctx context.Context, w work, _ time.Duration) (_ bench.Load, err error) {
	q := &rabbitQueue{url: r.url}
	defer closeOnError(q.close, &err)
	if err := q.declare(1, r.site.nodes); err != nil {
		return bench.Load{}, err
	}
	return pushLoad(ctx, q, w, func(d amqp.Delivery) error { return d.Ack(false) })
}

func (r rabbitServer) pipeline(ctx context.Context, _ time.Duration) (bench.Pipeline, error) {
	return r.newPipeline(ctx, 1)
}

func (r rabbitServer) fanout(ctx context.Context, _ time.Duration) (bench.Pipeline, error) {
	return r.newPipeline(ctx, fanoutQueues)
}

func (r rabbitServer) newPipeline(ctx context.Context, queues int) (_ bench.Pipeline, err error) {
	q := &rabbitQueue{url: r.url}
	defer closeOnError(q.close, &err)
	if err := q.declare(queues, r.site.nodes); err != nil {
		return bench.Pipeline{}, err
	}
	body := func(d amqp.Delivery) []byte { return d.Body }
	ackMultiple := func(batch []amqp.Delivery) error { return batch[len(batch)-1].Ack(true) }
	return pushPipeline(ctx, q, queues, body, ackMultiple)
}

// rabbitQueue is a quorum queue, or several behind a fanout exchange, and their clients.
type rabbitQueue struct {
	url         string
	names       []string
	exchange    string // empty for one queue, which the default exchange routes to by name
	subscribers int
	connections []*amqp.Connection
	manager     *amqp.Channel
}

func (q *rabbitQueue) connect() (*amqp.Channel, error) {
	conn, err := amqp.Dial(q.url)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	q.connections = append(q.connections, conn)
	return conn.Channel()
}

func (q *rabbitQueue) declare(queues, members int) (err error) {
	if q.manager, err = q.connect(); err != nil {
		return err
	}
	if queues > 1 {
		q.exchange = rand.Text()
		if err := q.manager.ExchangeDeclare(q.exchange, amqp.ExchangeFanout, true, false, false, false, nil); err != nil {
			return fmt.Errorf("declare exchange: %w", err)
		}
	}
	quorum := amqp.Table{"x-queue-type": "quorum", "x-quorum-initial-group-size": members}
	for range queues {
		name := rand.Text()
		if _, err := q.manager.QueueDeclare(name, true, false, false, false, quorum); err != nil {
			return fmt.Errorf("declare queue: %w", err)
		}
		q.names = append(q.names, name)
		if q.exchange == "" {
			continue
		}
		if err := q.manager.QueueBind(name, "", q.exchange, false, nil); err != nil {
			return fmt.Errorf("bind queue: %w", err)
		}
	}
	return nil
}

// subscribe adds a consumer to each queue in turn.
func (q *rabbitQueue) subscribe(context.Context) (<-chan amqp.Delivery, error) {
	channel, err := q.connect()
	if err != nil {
		return nil, err
	}
	if err := channel.Qos(prefetch, 0, false); err != nil {
		return nil, fmt.Errorf("set prefetch: %w", err)
	}
	name := q.names[q.subscribers%len(q.names)]
	q.subscribers++
	deliveries, err := channel.Consume(name, "", false, false, false, false, nil)
	if err != nil {
		return nil, fmt.Errorf("consume: %w", err)
	}
	return deliveries, nil
}

func (q *rabbitQueue) newPublisher() (publisher, error) {
	channel, err := q.connect()
	if err != nil {
		return nil, err
	}
	if err := channel.Confirm(false); err != nil {
		return nil, fmt.Errorf("enable publisher confirms: %w", err)
	}
	return func(ctx context.Context, bodies [][]byte) error { return q.publish(ctx, channel, bodies) }, nil
}

func (q *rabbitQueue) publish(ctx context.Context, channel *amqp.Channel, bodies [][]byte) (err error) {
	confirms := make([]*amqp.DeferredConfirmation, len(bodies))
	for i, body := range bodies {
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: body}
		if confirms[i], err = channel.PublishWithDeferredConfirm(q.exchange, q.names[0], false, false, message); err != nil {
			return err
		}
	}
	for _, confirm := range confirms {
		if taken, err := confirm.WaitContext(ctx); !taken {
			return errors.Join(errors.New("message not confirmed"), err)
		}
	}
	return nil
}

// close deletes the queues and disconnects. It ignores errors, because a broken broker will fail its next run anyway.
func (q *rabbitQueue) close() {
	for _, name := range q.names {
		_, _ = q.manager.QueueDelete(name, false, false, false)
	}
	if q.exchange != "" {
		_ = q.manager.ExchangeDelete(q.exchange, false, false)
	}
	deadline := time.Now().Add(timeout)
	for _, conn := range q.connections {
		_ = conn.CloseDeadline(deadline)
	}
}

// crossCheck runs PerfTest for three times d and returns its best one-second rate, because its JVM starts cold.
func (r rabbitServer) crossCheck(ctx context.Context, d time.Duration, _ float64) (string, float64, error) {
	rate, err := r.site.toolRate(ctx, `confirmed: ([\d.]+) msg/s`, "java", "-cp", r.site.tool("jars/*"), "com.rabbitmq.perf.PerfTest",
		"--uri", r.url, "--quorum-queue", "--queue", "cross-check", "--producers", strconv.Itoa(publishers), "--consumers", "0",
		"--confirm", "1", "--size", strconv.Itoa(bodySize), "--time", fmt.Sprint(math.Ceil(3*d.Seconds())))
	return "PerfTest, best second", rate, err
}
