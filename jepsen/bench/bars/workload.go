package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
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

// workload describes the nodes and the requests of one turn.
type workload struct {
	phase       string  // a phase that bench.NewLoad accepts
	nodes       int     // 1 or 3
	leaderOnly  bool    // connect only to the leader, instead of to all nodes
	signed      bool    // the nodes verify the signatures of a root key
	echo        bool    // an echo server responds in place of the nodes
	client      string  // default bench.Raw
	connections int     // default 64
	pace        float64 // target rate; see turn.Turn.Pace
	body        int     // bytes of a message; default 1,024
	unmatched   int     // see bench.Options.Unmatched

	production    bool      // one node with signed requests, TLS, encryption and an audit log
	auditData     bool      // the audit log includes sends, receives and deletes
	signaturesOff bool      // envelopes in queues have no signature
	beside        *workload // a background load on the same nodes
}

// String returns the label of the workload in the table.
func (w workload) String() string {
	name := w.phase
	switch {
	case w.echo:
		name += ", echo server"
	case w.nodes == 1:
		name += ", one node"
	case w.leaderOnly:
		name += ", leader of three"
	default:
		name += ", three nodes"
	}
	if w.client == bench.Standard {
		name += ", net/http"
	}
	if w.connections == 1 {
		name += ", one connection"
	}
	if w.signed {
		name += ", signed"
	}
	if w.body > 0 {
		name += fmt.Sprintf(", %d KiB", w.body>>10)
	}
	if w.unmatched > 0 {
		name += fmt.Sprintf(", 1 match of %d", 1+w.unmatched)
	}
	if w.production {
		name += ", production"
	}
	if w.auditData {
		name += ", --audit-data"
	}
	if w.signaturesOff {
		name += ", signatures off"
	}
	if w.beside != nil {
		name += ", beside " + w.beside.phase
	}
	return name
}

// deployment holds the new nodes of one turn, so that no turn inherits another's backlog, snapshots or garbage.
type deployment struct {
	turn.Holdfast
	dir    string
	signer bench.Signer // nil without access control
	tls    *tls.Config  // nil without TLS
}

// deploy starts new nodes for w.
func deploy(ctx context.Context, binary string, w workload) (d deployment, err error) {
	// The system's temporary directory may not be on a disk.
	if d.dir, err = os.MkdirTemp(".", ".holdfast-bench-"); err != nil {
		return d, fmt.Errorf("create data directory: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(d.dir))
		}
	}()
	var flags []string
	if w.signed || w.production {
		key := aws.Credentials{AccessKeyID: "bars", SecretAccessKey: rand.Text()}
		file := d.path("root.secret")
		if err := os.WriteFile(file, []byte(key.SecretAccessKey), 0o600); err != nil {
			return d, err
		}
		flags = []string{"--root-access-key", key.AccessKeyID, "--root-secret-key-file", file}
		signer := v4.NewSigner() // caches the signing key
		d.signer = func(request *http.Request, body []byte, service string) {
			sum := sha256.Sum256(body)
			// A request that could not be signed is rejected, which fails the turn.
			_ = signer.SignHTTP(ctx, key, request, hex.EncodeToString(sum[:]), service, "us-east-1", time.Now())
		}
	}
	if w.auditData {
		flags = append(flags, "--audit-data")
	}
	if w.production {
		err = d.startProduction(ctx, binary, flags)
	} else {
		d.Holdfast, err = turn.StartHoldfast(ctx, binary, d.path("data"), w.nodes, flags...)
	}
	return d, err
}

func (d deployment) path(name string) string { return filepath.Join(d.dir, name) }

func (d deployment) close() error { return errors.Join(d.Kill(), os.RemoveAll(d.dir)) }

// load prepares the requests of workload w. turns is the number of interleaved turns, which the connections must
// outlast.
func (d deployment) load(ctx context.Context, w workload, o options, turns int) (bench.Load, error) {
	endpoints := d.Endpoints
	if w.leaderOnly {
		endpoints = endpoints[:1]
	}
	return bench.NewLoad(ctx, bench.Options{
		Endpoints: endpoints, Signer: d.signer, Duration: 2 * time.Duration(turns) * o.duration, Floor: w.echo, Binary: o.build,
		Client: cmp.Or(w.client, bench.Raw), Connections: w.connections, Body: w.body, Unmatched: w.unmatched, TLS: d.tls,
	}, w.phase)
}
