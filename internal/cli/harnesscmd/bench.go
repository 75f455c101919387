package harnesscmd

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"time"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen/bench"
	"holdfast.internal/sigv4"
)

// BenchCommand is the command holdfast bench.
type BenchCommand struct {
	Endpoint    []string      `placeholder:"URL" help:"API endpoints to benchmark, one for each node. By default, bench starts a temporary node."`
	Protocol    string        `default:"json" enum:"json,query" placeholder:"json|query" help:"AWS protocol to use (default: ${default})."`
	Client      string        `default:"standard" enum:"standard,raw" placeholder:"standard|raw" help:"HTTP client that generates the load: standard is Go's net/http, and raw writes precomputed requests (default: ${default})."`
	Connections int           `short:"c" default:"64" placeholder:"N" help:"Number of concurrent connections (default: ${default})."`
	Duration    time.Duration `default:"5s" placeholder:"DURATION" help:"Duration of each measurement (default: ${default})."`
	Body        int           `default:"1024" placeholder:"BYTES" help:"Size of a message body (default: ${default})."`
	Batch       int           `default:"1" placeholder:"N" help:"Number of messages in each send request (default: ${default})."`
	Queues      int           `default:"1" placeholder:"N" help:"Number of queues (default: ${default})."`
	Groups      int           `default:"0" placeholder:"N" help:"Number of FIFO message groups, or 0 for standard queues (default: ${default})."`
	Phases      []string      `placeholder:"NAME" help:"Phases to run. The default is send, batch, drain, cycle, trip and wake. attributes and list measure reads. publish and deliver measure fan-out from a topic to all queues: publish counts the copies, and deliver also receives them. post measures delivery to local HTTP subscriptions, whose number is set by --queues. With --backlog, the phases are all, half and expiring."`
	Backlog     int           `placeholder:"N" help:"Instead of the phases, measure restarting a node with a backlog of N messages and receiving from it."`
	Capacity    int           `placeholder:"N" help:"Instead of the phases, measure how many messages fit in a GiB of memory and of disk, using twice N messages. 1000000 gives stable results."`
	Scale       []string      `placeholder:"NAME[=N]" help:"Instead of the phases, compare the cost of an operation at size N and at a tenth of N. The dimensions are busy (10000 active queues), queues (100000), connections (20000), backlog (30000000), groups (1000000), body (65536), or all."`
	Floor       bool          `help:"Also measure an HTTP echo server as a baseline, in alternating runs, and report the ratio."`
	JSON        string        `name:"json" env:"HOLDFAST_BENCH_JSON" type:"path" placeholder:"FILE" help:"Also write the report to this file as JSON."`
}

func (c *BenchCommand) options() bench.Options {
	phases, backlogs := c.Phases, []string(nil)
	if c.Backlog > 0 {
		phases, backlogs = nil, c.Phases
	}
	return bench.Options{
		Endpoints:   c.Endpoint,
		Signer:      c.signer(),
		Protocol:    c.Protocol,
		Client:      c.Client,
		Connections: c.Connections,
		Duration:    c.Duration,
		Body:        c.Body,
		Batch:       c.Batch,
		Queues:      c.Queues,
		Groups:      c.Groups,
		Phases:      phases,
		Backlogs:    backlogs,
		Floor:       c.Floor,
		JSON:        c.JSON,
		Version:     cmdutil.BuildVersion(),
	}
}

// signer returns a function that signs requests with the access key from the environment. It returns nil if there is no
// key, or if the harness would reject the endpoint: on an AWS endpoint, for example, the key might also be valid.
func (c *BenchCommand) signer() bench.Signer {
	t, err := (&targetFlags{Endpoint: c.Endpoint}).target()
	if err != nil || t.AccessKey == "" {
		return nil
	}
	key, region := sigv4.Credentials{ID: t.AccessKey, Secret: t.SecretKey}, cmp.Or(t.Region, "us-east-1")
	return func(r *http.Request, body []byte, service string) {
		if t.SessionToken != "" {
			r.Header.Set("X-Amz-Security-Token", t.SessionToken)
		}
		sigv4.Sign(r, body, key, region, service, time.Now())
	}
}

// Validate checks the flags. Kong calls it after parsing. Zero is rejected because package bench would replace it with
// a default.
func (c *BenchCommand) Validate() error {
	for _, n := range []struct {
		flag  string
		value int64
	}{
		{"connections", int64(c.Connections)},
		{"duration", int64(c.Duration)},
		{"body", int64(c.Body)},
		{"batch", int64(c.Batch)},
		{"queues", int64(c.Queues)},
	} {
		if n.value == 0 {
			return fmt.Errorf("--%s 0: must be greater than 0", n.flag)
		}
	}
	if c.Capacity < 0 || c.Capacity > 0 && (c.Backlog > 0 || len(c.Phases) > 0 || len(c.Endpoint) > 0) {
		return fmt.Errorf("--capacity %d: must be greater than 0, and cannot be combined with --backlog, --phases or --endpoint", c.Capacity)
	}
	if len(c.Scale) > 0 && (c.Capacity > 0 || c.Backlog > 0 || len(c.Phases) > 0 || len(c.Endpoint) > 0) {
		return errors.New("--scale cannot be combined with --capacity, --backlog, --phases or --endpoint")
	}
	if err := bench.ValidateScale(c.Scale); err != nil {
		return err
	}
	return c.options().Validate()
}

// Run runs the benchmark and prints each row of results as it becomes available.
func (c *BenchCommand) Run(out *cmdutil.Console) error {
	if c.Backlog > 0 {
		_, err := bench.Backlog(out.Ctx, c.options(), c.Backlog, out.Stdout)
		return err
	}
	if c.Capacity > 0 {
		_, err := bench.Capacity(out.Ctx, c.options(), c.Capacity, out.Stdout)
		return err
	}
	if len(c.Scale) > 0 {
		_, err := bench.Scale(out.Ctx, c.options(), c.Scale, out.Stdout, out.Stderr)
		return err
	}
	_, err := bench.Run(out.Ctx, c.options(), out.Stdout)
	return err
}

// EchoCommand runs the HTTP echo server that bench starts in a separate process as its baseline.
type EchoCommand struct{}

// Run serves until the process is asked to stop.
func (EchoCommand) Run(out *cmdutil.Console) error { return bench.Echo(out.Ctx, out.Stdout) }
