package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"holdfast.internal/jepsen/bench"
)

type natsServer struct {
	site *site
	urls map[string]string // client URLs, keyed by node name
}

func startNATS(ctx context.Context, s *site) (server, error) {
	ports, err := freePorts(ctx, 2*s.nodes)
	if err != nil {
		return nil, err
	}
	clientPorts, routePorts := ports[:s.nodes], ports[s.nodes:]
	var routes []string
	for _, port := range routePorts {
		routes = append(routes, strconv.Quote("nats://"+loopback(port)))
	}
	n := natsServer{site: s, urls: map[string]string{}}
	for i, port := range clientPorts {
		values := map[string]string{"name": fmt.Sprint("n", i+1), "port": port}
		if s.nodes > 1 {
			values["cluster"] = fmt.Sprintf("cluster { name: bench, listen: %q, routes: [%s] }", loopback(routePorts[i]), strings.Join(routes, ", "))
		}
		file, err := s.configure("nats.conf", values)
		if err != nil {
			return nil, err
		}
		if err := s.spawn(nil, s.tool("nats-server"), "--config", file); err != nil {
			return nil, err
		}
		n.urls[values["name"]] = "nats://" + loopback(port)
	}
	return n, s.await(ctx, func() error {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // NATS does not respond until it has a leader
		defer cancel()
		stream, err := n.newStream(ctx, sendWork)
		if err == nil {
			stream.close()
		}
		return err
	})
}

// natsStream is a stream with a replica on each node, and its clients.
type natsStream struct {
	url, name   string // URL of the stream's leader, and the stream's name, which is also its subject
	manager     jetstream.JetStream
	connections []*nats.Conn
	consumers   []jetstream.ConsumeContext
}

func (n natsServer) newStream(ctx context.Context, w work) (_ *natsStream, err error) {
	s := &natsStream{url: n.urls["n1"], name: rand.Text()}
	if s.manager, err = s.connect(); err != nil {
		return nil, err
	}
	config := jetstream.StreamConfig{Name: s.name, Storage: jetstream.FileStorage, Replicas: n.site.nodes}
	if w.consumes {
		config.Retention = jetstream.WorkQueuePolicy
	}
	stream, err := s.manager.CreateStream(ctx, config)
	if err != nil {
		s.manager.Conn().Close()
		return nil, fmt.Errorf("create stream: %w", err)
	}
	if cluster := stream.CachedInfo().Cluster; cluster != nil && n.urls[cluster.Leader] != "" {
		s.url = n.urls[cluster.Leader]
	}
	return s, nil
}

func (n natsServer) load(ctx context.Context, w work, _ time.Duration) (_ bench.Load, err error) {
	s, err := n.newStream(ctx, w)
	if err != nil {
		return bench.Load{}, err
	}
	defer closeOnError(s.close, &err)
	return pushLoad(ctx, s, w, jetstream.Msg.Ack)
}

func (n natsServer) pipeline(ctx context.Context, _ time.Duration) (_ bench.Pipeline, err error) {
	s, err := n.newStream(ctx, pipelineWork)
	if err != nil {
		return bench.Pipeline{}, err
	}
	defer closeOnError(s.close, &err)
	return pushPipeline(ctx, s, 1, jetstream.Msg.Data, ackEach)
}

// ackEach acknowledges messages individually, because a work queue does not allow AckAll.
// The client buffers the acknowledgments, and does not wait for a response.
func ackEach(batch []jetstream.Msg) error {
	for _, message := range batch {
		if err := message.Ack(); err != nil {
			return err
		}
	}
	return nil
}

func (s *natsStream) connect() (jetstream.JetStream, error) {
	conn, err := nats.Connect(s.url, nats.NoReconnect())
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	s.connections = append(s.connections, conn)
	return jetstream.New(conn)
}

// subscribe adds a client of the stream's durable pull consumer.
func (s *natsStream) subscribe(ctx context.Context) (<-chan jetstream.Msg, error) {
	js, err := s.connect()
	if err != nil {
		return nil, err
	}
	config := jetstream.ConsumerConfig{Durable: "bench", AckPolicy: jetstream.AckExplicitPolicy}
	consumer, err := js.CreateConsumer(ctx, s.name, config) // idempotent, so every client can call it
	if err != nil {
		return nil, fmt.Errorf("create consumer: %w", err)
	}
	deliveries := make(chan jetstream.Msg, maxBacklog) // large enough that the handler never blocks
	consuming, err := consumer.Consume(func(m jetstream.Msg) { deliveries <- m }, jetstream.PullMaxMessages(prefetch))
	if err != nil {
		return nil, fmt.Errorf("consume: %w", err)
	}
	s.consumers = append(s.consumers, consuming)
	return deliveries, nil
}

func (s *natsStream) newPublisher() (publisher, error) {
	js, err := s.connect()
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, bodies [][]byte) error { return s.publish(ctx, js, bodies) }, nil
}

func (s *natsStream) publish(ctx context.Context, js jetstream.JetStream, bodies [][]byte) (err error) {
	responses := make([]jetstream.PubAckFuture, len(bodies))
	for i, body := range bodies {
		if responses[i], err = js.PublishAsync(s.name, body); err != nil {
			return err
		}
	}
	for _, response := range responses {
		select {
		case <-response.Ok():
		case err := <-response.Err():
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// close deletes the stream and disconnects. It ignores errors, because a broken broker will fail its next run anyway.
func (s *natsStream) close() {
	for _, consumer := range s.consumers {
		consumer.Stop()
	}
	_ = s.manager.DeleteStream(context.Background(), s.name) // the NATS client applies its own timeout
	for _, conn := range s.connections {
		conn.Close()
	}
}

func (n natsServer) crossCheck(ctx context.Context, d time.Duration, expected float64) (string, float64, error) {
	s, err := n.newStream(ctx, sendWork)
	if err != nil {
		return "", 0, err
	}
	defer s.close()
	rate, err := n.site.toolRate(ctx, `aggregated stats: ([\d,]+) msgs/sec`, n.site.tool("nats"), "bench", "js", "pub", "sync", s.name,
		"--server", s.url, "--stream", s.name, "--no-progress", "--clients", strconv.Itoa(publishers),
		"--size", strconv.Itoa(bodySize), "--msgs", strconv.Itoa(max(int(expected*d.Seconds()), publishers)))
	return "nats bench js pub sync", rate, err
}
