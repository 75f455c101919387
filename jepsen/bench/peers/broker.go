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

// Load parameters, which are the same for every broker.
const (
	publishers = 64
	bodySize   = 1024
	batchSize  = 10
	prefetch   = 300 // prefetch limit of each RabbitMQ and NATS consumer

	// These settings apply to workloads with separate producers and consumers. RabbitMQ is faster with few consumers,
	// whereas SQS needs many, because each has only one batch in flight.
	producers     = 32
	pollConsumers = 32
	pushConsumers = 2
	maxBacklog    = 1000 // limit on messages sent but not yet acknowledged

	fanoutQueues = 3 // each has its own consumers
)

// work describes a benchmark workload.
type work struct {
	name      string // value for -only; unless pipeline is set, also the phase name in package bench
	title     string
	messages  int // messages sent before waiting for a response
	consumes  bool
	pipeline  bool    // producers and consumers are separate
	fanout    bool    // the producers publish to a topic, which copies each message to fanoutQueues queues
	offered   float64 // messages per second; 0 for as many as possible
	reference string  // the broker whose throughput determined the offered rate
}

var (
	sendWork     = work{name: "send", title: "send", messages: 1}
	pipelineWork = work{name: "consumers", title: "producers and consumers", consumes: true, pipeline: true}
	fanoutWork   = work{name: "fanout", title: "fan-out to three queues, in copies", consumes: true, pipeline: true, fanout: true}

	// works are the throughput workloads.
	works = []work{
		sendWork,
		{name: "batch", title: "batch of ten", messages: batchSize},
		{name: "cycle", title: "send + receive + delete", messages: 1, consumes: true},
		pipelineWork,
		fanoutWork,
	}

	// latencyWork gets its offered rate from the results of pipelineWork.
	latencyWork = work{name: "latency", title: "end-to-end latency", consumes: true, pipeline: true}
)

// broker describes Holdfast or a competing broker (a peer), and how to start it.
type broker struct {
	id, name string
	emulator bool    // a single-node SQS emulator that keeps messages in memory
	fansOut  bool    // takes part in fanoutWork; its server is a fanoutServer
	warmUp   float64 // warm-up time per workload, as a multiple of the turn duration
	start    func(context.Context, *site) (server, error)
}

func (b broker) takesPart(w work) bool { return b.fansOut || !w.fanout }

// server is a running broker.
type server interface {
	// load creates a queue and connects the publishers to its leader, for a run of length d.
	load(ctx context.Context, w work, d time.Duration) (bench.Load, error)
	// pipeline creates a queue and connects separate producers and consumers to its leader, for a run of length d.
	pipeline(ctx context.Context, d time.Duration) (bench.Pipeline, error)
}

// fanoutServer is a server that can copy each message to several queues.
type fanoutServer interface {
	// fanout is like pipeline, but with fanoutQueues queues. Consumer i reads queue i modulo fanoutQueues.
	fanout(ctx context.Context, d time.Duration) (bench.Pipeline, error)
}

// crossChecker is a server that has an official load tool, against which this command's results are checked.
type crossChecker interface {
	// crossCheck runs the tool's send workload for about d, assuming the expected rate, and returns the measured rate.
	crossCheck(ctx context.Context, d time.Duration, expected float64) (tool string, rate float64, err error)
}

var holdfast = broker{id: "holdfast", name: "Holdfast", fansOut: true, warmUp: 0.5, start: startHoldfast}

// holdfastRaw is Holdfast's second row in fanoutWork. It runs on the same nodes as the first.
var holdfastRaw = broker{id: "holdfast-raw", name: "Holdfast, raw delivery", fansOut: true}

const rabbitID = "rabbitmq"

// The brokers on the JVM and Node.js get a longer warm-up because of JIT compilation.
var peers = []broker{
	{id: rabbitID, name: "RabbitMQ", fansOut: true, warmUp: 0.5, start: startRabbitMQ},
	{id: "nats", name: "NATS", warmUp: 0.5, start: startNATS},
	{id: "elasticmq", name: "ElasticMQ", emulator: true, warmUp: 4, start: startElasticMQ},
	{id: "fauxqs", name: "fauxqs", emulator: true, warmUp: 1, start: startFauxqs},
	{id: "goaws", name: "GoAWS", emulator: true, warmUp: 0.5, start: startGoAWS},
}

// installed returns Holdfast and the given peers, with their versions in their names.
func installed(tools string, ids []string) ([]broker, error) {
	brokers := []broker{holdfast}
	for n, id := range ids {
		i := slices.IndexFunc(peers, func(b broker) bool { return b.id == id })
		if i < 0 || slices.Contains(ids[:n], id) {
			return nil, fmt.Errorf("peer %q: must be one of those in jepsen/bench/README.md, named once, after the flags", id)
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
