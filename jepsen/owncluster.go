package jepsen

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"time"

	"holdfast.internal/jepsen/balance"
	"holdfast.internal/jepsen/nemesis"
	"holdfast.internal/jepsen/workload"
)

// Node settings that are low enough for a one-minute run to exercise both sides of each limit.
const (
	dedupWindow   = 10 * time.Second
	purgeWait     = 5 * time.Second
	inFlightLimit = 500
)

// testOwnCluster starts three nodes, tests them, and removes everything except their logs.
func (r *run) testOwnCluster(ctx context.Context) error {
	o, err := r.clusterOptions()
	if err != nil {
		return err
	}
	defer func() { r.fail(os.RemoveAll(o.Dir)) }()
	if r.Version, err = binaryVersion(ctx, o.Binary); err != nil {
		return err
	}
	if err := r.makePlan(ctx, o); err != nil {
		return err
	}
	r.tell("starting three nodes of %s", r.Version)
	if r.cluster, err = nemesis.Start(ctx, o); err != nil {
		return err
	}
	defer func() { r.fail(r.cluster.Close()) }()
	if err := r.skipUnsupported(ctx); err != nil {
		return err
	}
	if err := r.loadOwnCluster(ctx); err != nil {
		return err
	}
	return r.dumpLogs(ctx, o.Binary)
}

func (r *run) clusterOptions() (o nemesis.Options, err error) {
	c := r.Config
	o = nemesis.Options{
		Mode: c.Mode, Seed: c.Seed, Binary: c.Target.Binary, OldBinary: c.Target.UpgradeFrom, EncryptedNodes: c.EncryptedNodes,
		Dir: r.directory.path(dataDir), LogDir: r.directory.path(nodesDir), OnFault: r.recordFaults(), OnExit: r.recordExit,
		Flags: []string{
			"--test-dedup-window", dedupWindow.String(), "--purge-wait", purgeWait.String(),
			"--inflight-limit", strconv.Itoa(inFlightLimit),
		},
	}
	if c.Mode == nemesis.Netns {
		o.Flags = append(o.Flags, "--sns-allow", "10.78.0.0/24")
	}
	if o.Binary == "" {
		if o.Binary, err = os.Executable(); err != nil {
			return o, fmt.Errorf("find the running binary: %w", err)
		}
	}
	return o, nil
}

func (r *run) loadOwnCluster(ctx context.Context) error {
	transport := r.cluster.Transport()
	defer transport.CloseIdleConnections()
	balancer, err := balance.New(r.cluster.Endpoints(), transport)
	if err != nil {
		return err
	}
	defer background(ctx, func(ctx context.Context) { balancer.Watch(ctx, func(string, bool) {}) })()
	defer background(ctx, r.sampleNodes)()

	var nodes []workload.Node
	for _, node := range r.cluster.Nodes() {
		nodes = append(nodes, workload.Node{Name: r.cluster.Name(node), Endpoint: node.Endpoint(), Admin: node.Admin()})
	}
	env := r.newEnv(nodes)
	env.Transport, env.Balancer, env.Listen = transport, balancer.Transport(), r.cluster.Listen
	env.DedupWindow, env.PurgeWait, env.InFlightLimit = dedupWindow, purgeWait, inFlightLimit
	env.SetSetting = func(ctx context.Context, name, value string) error {
		_, err := r.cluster.Nodes()[0].Ask(ctx, "settings", "set", name, value)
		return err
	}
	r.Checks.Cluster = true
	load := workload.Mix(env, r.Config.workloads())
	defer func() {
		ended, cancel := context.WithCancel(ctx)
		cancel()
		_ = load.Remove(ended) // only closes the load's endpoints; its queues are deleted with the nodes
	}()
	return r.exercise(ctx, load)
}

func (r *run) nodeNames() (names []string) {
	for _, node := range r.cluster.Nodes() {
		names = append(names, r.cluster.Name(node))
	}
	return names
}

// dumpLogs kills the nodes and dumps their write-ahead logs, as evidence for the checker.
func (r *run) dumpLogs(ctx context.Context, binary string) (err error) {
	if err := r.cluster.Kill(); err != nil {
		return err
	}
	for _, node := range r.cluster.Nodes() {
		args := append([]string{"wal", "dump", node.DataDir()}, r.cluster.MasterKeyFlags()...)
		dump := func(w io.Writer) error { return runBinary(ctx, w, binary, args...) }
		if err := r.directory.write(r.cluster.Name(node)+logSuffix, dump); err != nil {
			return err
		}
	}
	r.Checks.Logs, err = r.directory.readLogs()
	return err
}

func binaryVersion(ctx context.Context, binary string) (string, error) {
	var output bytes.Buffer
	if err := runBinary(ctx, &output, binary, "version", "--json"); err != nil {
		return "", err
	}
	var response struct{ Version string }
	if err := json.Unmarshal(output.Bytes(), &response); err != nil {
		return "", fmt.Errorf("%s did not report a holdfast version: %w", binary, err)
	}
	return response.Version, nil
}

func runBinary(ctx context.Context, stdout io.Writer, binary string, args ...string) error {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, binary, args...)
	cmd.Stdout, cmd.Stderr = stdout, &stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w %s", cmd, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return nil
}
