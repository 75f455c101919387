package main

import (
	"context"
	"io"
	"time"

	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
)

// sqsServer is Holdfast or an SQS emulator. Both receive identical requests.
type sqsServer struct{ endpoint, client string }

func (s sqsServer) options(d time.Duration) bench.Options {
	return bench.Options{Endpoints: []string{s.endpoint}, Client: s.client, Connections: publishers, Body: bodySize, Duration: d}
}

func (s sqsServer) load(ctx context.Context, w work, d time.Duration) (bench.Load, error) {
	return bench.NewLoad(ctx, s.options(2*d), w.name)
}

func (s sqsServer) pipeline(ctx context.Context, d time.Duration) (bench.Pipeline, error) {
	o := s.options(3 * d)
	o.Connections = producers
	return bench.NewPipeline(ctx, o, pollConsumers)
}

type holdfastServer struct {
	sqsServer
	raw bool // subscriptions use raw delivery instead of the default envelope
}

func startHoldfast(ctx context.Context, s *site) (server, error) {
	h, err := turn.StartHoldfast(ctx, s.options.binary, s.dir, s.nodes)
	if err != nil {
		return nil, err
	}
	s.pids, s.undo = h.PIDs, append(s.undo, h.Kill)
	return holdfastServer{sqsServer: sqsServer{h.Endpoints[0], s.options.client}}, nil
}

func (h holdfastServer) fanout(ctx context.Context, d time.Duration) (bench.Pipeline, error) {
	o := h.options(3 * d)
	o.Connections, o.Queues = producers, fanoutQueues
	return bench.NewFanout(ctx, o, pollConsumers, h.raw)
}

func (h holdfastServer) crossCheck(ctx context.Context, d time.Duration, _ float64) (string, float64, error) {
	o := h.options(d)
	o.Client, o.Phases = bench.Raw, []string{"send"}
	report, err := bench.Run(ctx, o, io.Discard)
	if err != nil {
		return "", 0, err
	}
	return "holdfast bench --client raw", report.Runs[0].Rate, nil
}

func startElasticMQ(ctx context.Context, s *site) (server, error) {
	return startEmulator(ctx, s, func(port string) error {
		file, err := s.configure("elasticmq.conf", map[string]string{"port": port})
		if err != nil {
			return err
		}
		return s.spawn(nil, "java", "-Dconfig.file="+file, "-cp", s.tool("jars/*"), "org.elasticmq.server.Main")
	})
}

// startFauxqs runs fauxqs as a library, because its CLI logs every request and listens on all addresses.
func startFauxqs(ctx context.Context, s *site) (server, error) {
	const script = `require(process.argv[1]).buildApp({logger: false}).listen({host: "127.0.0.1", port: Number(process.argv[2])})`
	return startEmulator(ctx, s, func(port string) error {
		return s.spawn([]string{"NODE_ENV=production"}, s.tool("env/bin/node"), "-e", script, s.tool("node_modules/fauxqs/dist/app.js"), port)
	})
}

func startGoAWS(ctx context.Context, s *site) (server, error) {
	return startEmulator(ctx, s, func(port string) error {
		file, err := s.configure("goaws.yaml", map[string]string{"port": port})
		if err != nil {
			return err
		}
		return s.spawn(nil, s.tool("goaws"), "-config", file, "-loglevel", "warn")
	})
}

func startEmulator(ctx context.Context, s *site, spawn func(port string) error) (server, error) {
	ports, err := freePorts(ctx, 1)
	if err != nil {
		return nil, err
	}
	if err := spawn(ports[0]); err != nil {
		return nil, err
	}
	return sqsServer{"http://" + loopback(ports[0]), s.options.client}, s.awaitPorts(ctx, ports...)
}
