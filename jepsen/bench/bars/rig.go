package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"holdfast.internal/jepsen/bench"
	"holdfast.internal/jepsen/bench/turn"
)

// rig is the running nodes of one group in one round.
type rig struct {
	turn.Holdfast
	options options
	column  *column
	dir     string
	signer  bench.Signer // nil without access control
	sync    float64      // p50 of fdatasync, in microseconds
}

// measure adds one round of a group to a column.
func (o options) measure(ctx context.Context, g group, c *column) (err error) {
	r := rig{options: o, column: c}
	// The temporary folder of the system may not be on a disk.
	if r.dir, err = os.MkdirTemp(".", ".holdfast-bench-"); err != nil {
		return fmt.Errorf("create data directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()
	if r.Holdfast, err = turn.StartHoldfast(ctx, c.binary, filepath.Join(r.dir, "open"), g.nodes); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Kill()) }()
	sync, err := turn.SyncTime(r.dir)
	if err != nil {
		return err
	}
	r.sync = turn.Microseconds(sync)
	return g.measure(r, ctx)
}

// startEnforcing starts another node, which verifies the signatures of a root key.
func (r rig) startEnforcing(ctx context.Context) (_ rig, err error) {
	key := aws.Credentials{AccessKeyID: "bars", SecretAccessKey: rand.Text()}
	file := filepath.Join(r.dir, "root.secret")
	if err := os.WriteFile(file, []byte(key.SecretAccessKey), 0o600); err != nil {
		return rig{}, err
	}
	r.signer = func(request *http.Request, body []byte, service string) {
		sum := sha256.Sum256(body)
		// A request that could not be signed is refused, which fails the turn.
		_ = v4.NewSigner().SignHTTP(ctx, key, request, hex.EncodeToString(sum[:]), service, "us-east-1", time.Now())
	}
	r.Holdfast, err = turn.StartHoldfast(ctx, r.column.binary, filepath.Join(r.dir, "enforcing"), 1,
		"--root-access-key", key.AccessKeyID, "--root-secret-key-file", file)
	return r, err
}

// load runs one turn, at the leader unless o names endpoints.
func (r rig) load(ctx context.Context, phase string, o bench.Options, pace float64) (turn.Result, error) {
	o.Binary, o.Duration, o.Signer = r.options.binaries[0], 2*r.options.duration, r.signer
	if o.Endpoints == nil {
		o.Endpoints = r.Endpoints[:1]
	}
	load, err := bench.NewLoad(ctx, o, phase)
	if err != nil {
		return turn.Result{}, err
	}
	defer load.Close()
	return turn.Turn{Duration: r.options.duration, PIDs: r.PIDs, Pace: pace}.Run(ctx, load.Steps)
}

// besideEcho runs one turn at the echo server and one at the leader.
func (r rig) besideEcho(ctx context.Context, phase, client string) (node, echo turn.Result, err error) {
	if echo, err = r.load(ctx, phase, bench.Options{Client: client, Floor: true}, 0); err != nil {
		return node, echo, fmt.Errorf("echo server: %w", err)
	}
	node, err = r.load(ctx, phase, bench.Options{Client: client}, 0)
	return node, echo, err
}

func (r rig) note(work string, b bar, value, busy float64) {
	r.column.add(work, b, value, busy, r.sync)
}

// noteRate notes a rate, and its part of the echo's, which has a bar.
func (r rig) noteRate(work string, least float64, node, echo turn.Result) {
	r.note(work+": messages/s", bar{}, node.Rate(), node.Busy)
	r.note(work+": fraction of echo server throughput", bar{least: least}, node.Rate()/echo.Rate(), min(node.Busy, echo.Busy))
}
