package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/bench"
)

// The load of every broker.
const (
	publishers = 64
	bodySize   = 1024
	prefetch   = 300 // where messages are pushed: more than are ever under way
)

var body = []byte(strings.Repeat("x", bodySize))

// work is what each publisher does again and again.
type work struct {
	title    string
	phase    string // of package bench
	messages int    // that are sent before the answer is awaited
	consumes bool
}

var works = []work{
	{title: "send", phase: "send", messages: 1},
	{title: "batch of ten", phase: "batch", messages: 10},
	{title: "send + receive + delete", phase: "cycle", messages: 1, consumes: true},
}

// step puts the work together for a broker with a protocol of its own.
func (w work) step(publish, consume func(context.Context) error) bench.Step {
	return func(ctx context.Context) (int, error) {
		err := publish(ctx)
		if err == nil && w.consumes {
			err = consume(ctx)
		}
		return w.messages, err
	}
}

// broker is Holdfast or a peer.
type broker struct {
	id, name string
	emulator bool    // one node, which keeps messages in memory
	warmUp   float64 // for each work, in turns
	start    func(context.Context, *site) (server, error)
}

// server is a running broker.
type server interface {
	// load makes a new queue and connects the publishers to its leader, for a turn of length d.
	load(ctx context.Context, w work, d time.Duration) (bench.Load, error)
}

// crossChecker is a server whose makers have a load tool.
type crossChecker interface {
	// crossCheck has it do the work "send" for about d, at the expected rate.
	crossCheck(ctx context.Context, d time.Duration, expected float64) (tool string, rate float64, err error)
}

var holdfast = broker{id: "holdfast", name: "Holdfast", warmUp: 0.5, start: startHoldfast}

// The JVM and Node.js compile by what they see running, so they warm up longer.
var peers = []broker{
	{id: "rabbitmq", name: "RabbitMQ", warmUp: 0.5, start: startRabbitMQ},
	{id: "nats", name: "NATS", warmUp: 0.5, start: startNATS},
	{id: "elasticmq", name: "ElasticMQ", emulator: true, warmUp: 8, start: startElasticMQ},
	{id: "fauxqs", name: "fauxqs", emulator: true, warmUp: 1, start: startFauxqs},
	{id: "goaws", name: "GoAWS", emulator: true, warmUp: 0.5, start: startGoAWS},
}

// installed returns Holdfast and the given peers, with their versions in their names.
func installed(tools string, ids []string) ([]broker, error) {
	brokers := []broker{holdfast}
	for n, id := range ids {
		i := slices.IndexFunc(peers, func(b broker) bool { return b.id == id })
		if i < 0 || slices.Contains(ids[:n], id) {
			return nil, fmt.Errorf("peer %q: must be one of those in docs/performance.md, named once, after the flags", id)
		}
		pins, err := os.ReadFile(filepath.Join(tools, id, "pins"))
		if err != nil {
			return nil, fmt.Errorf("%s is not installed; run make bench-peers to install it: %w", id, err)
		}
		b := peers[i]
		version, _, _ := strings.Cut(strings.TrimSpace(string(pins)), " ")
		b.name += " " + version
		if b.emulator {
			b.name += ", in memory"
		}
		brokers = append(brokers, b)
	}
	return brokers, nil
}
