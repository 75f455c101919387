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

// syslogOnLoopback binds the socket that a node opens for syslog even if it logs elsewhere.
const syslogOnLoopback = "-syslog protocol {rfc3164,udp,[{ip,{127,0,0,1}}]}"

// rabbitServer is reached at its first node, since a quorum queue is led where it was declared.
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
			"RABBITMQ_ALLOW_INPUT=1", // the script then becomes the node, instead of its parent
			"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-noinput " + syslogOnLoopback,
		}
		if err := s.spawn(env, s.tool("env/lib/rabbitmq/sbin/rabbitmq-server")); err != nil {
			return nil, err
		}
	}
	if err := s.awaitPorts(ctx, clientPorts...); err != nil {
		return nil, err
	}
	// A node that found no others would make queues of one member, and say nothing.
	joined := s.command(ctx, s.tool("env/lib/rabbitmq/sbin/rabbitmqctl"), "--node", rabbitNode(0), "await_online_nodes", strconv.Itoa(s.nodes))
	if err := joined.Run(); err != nil {
		return nil, fmt.Errorf("wait for all nodes to join, see %s: %w", s.log.Name(), err)
	}
	return rabbitServer{s, "amqp://guest:guest@" + loopback(clientPorts[0])}, nil
}

// startPortMapper lets the Erlang nodes of the site find each other, on loopback. Left to
// themselves they start an epmd that listens at every address and outlives them.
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

func (r rabbitServer) load(_ context.Context, w work, _ time.Duration) (bench.Load, error) {
	q := &rabbitQueue{url: r.url, name: rand.Text(), work: w}
	steps, err := q.open(r.site.nodes)
	if err != nil {
		q.close()
		return bench.Load{}, err
	}
	return bench.Load{Steps: steps, Close: q.close}, nil
}

// rabbitQueue is a quorum queue and its clients.
type rabbitQueue struct {
	url, name   string
	work        work
	connections []*amqp.Connection
	consumer    *amqp.Channel
	deliveries  <-chan amqp.Delivery
}

func (q *rabbitQueue) connect() (*amqp.Channel, error) {
	conn, err := amqp.Dial(q.url)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	q.connections = append(q.connections, conn)
	return conn.Channel()
}

func (q *rabbitQueue) open(members int) (steps []bench.Step, err error) {
	if q.consumer, err = q.connect(); err != nil {
		return nil, err
	}
	quorum := amqp.Table{"x-queue-type": "quorum", "x-quorum-initial-group-size": members}
	if _, err := q.consumer.QueueDeclare(q.name, true, false, false, false, quorum); err != nil {
		return nil, fmt.Errorf("declare queue: %w", err)
	}
	if q.work.consumes {
		if err := q.consumer.Qos(prefetch, 0, false); err != nil {
			return nil, fmt.Errorf("set prefetch: %w", err)
		}
		if q.deliveries, err = q.consumer.Consume(q.name, "", false, false, false, false, nil); err != nil {
			return nil, fmt.Errorf("consume: %w", err)
		}
	}
	for range publishers {
		publisher, err := q.connect()
		if err != nil {
			return nil, err
		}
		if err := publisher.Confirm(false); err != nil {
			return nil, fmt.Errorf("enable publisher confirms: %w", err)
		}
		steps = append(steps, q.work.step(func(ctx context.Context) error { return q.publish(ctx, publisher) }, q.consume))
	}
	return steps, nil
}

func (q *rabbitQueue) publish(ctx context.Context, publisher *amqp.Channel) (err error) {
	confirms := make([]*amqp.DeferredConfirmation, q.work.messages)
	for i := range confirms {
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: body}
		if confirms[i], err = publisher.PublishWithDeferredConfirm("", q.name, false, false, message); err != nil {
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

func (q *rabbitQueue) consume(ctx context.Context) error {
	select {
	case delivery, open := <-q.deliveries:
		if !open {
			return amqp.ErrClosed
		}
		return delivery.Ack(false)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// close reports nothing: a broker that fails here fails its next turn.
func (q *rabbitQueue) close() {
	if q.consumer != nil {
		_, _ = q.consumer.QueueDelete(q.name, false, false, false)
	}
	deadline := time.Now().Add(patience)
	for _, conn := range q.connections {
		_ = conn.CloseDeadline(deadline)
	}
}

// crossCheck runs PerfTest longer than asked and takes its best second, because its JVM starts cold.
func (r rabbitServer) crossCheck(ctx context.Context, d time.Duration, _ float64) (string, float64, error) {
	rate, err := r.site.toolRate(ctx, `confirmed: ([\d.]+) msg/s`, "java", "-cp", r.site.tool("jars/*"), "com.rabbitmq.perf.PerfTest",
		"--uri", r.url, "--quorum-queue", "--queue", "cross-check", "--producers", strconv.Itoa(publishers), "--consumers", "0",
		"--confirm", "1", "--size", strconv.Itoa(bodySize), "--time", fmt.Sprint(math.Ceil(3*d.Seconds())))
	return "PerfTest, best second", rate, err
}
