package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/jepsen/bench/turn"
	"holdfast.internal/jepsen/fault"
)

// serverName is the name in the node's certificate, because its address is not known until it starts.
const serverName = "localhost"

// startProduction starts one node with TLS, encryption and an audit log, in addition to the given flags.
func (d *deployment) startProduction(ctx context.Context, binary string, flags []string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := d.createKeys(ctx, binary); err != nil {
		return err
	}
	n := fault.NewNode(fault.Options{Binary: binary, DataDir: d.path("data"), Detached: true, Flags: append(flags,
		"--tls-cert", d.path("node.pem"), "--tls-key", d.path("node-key.pem"),
		"--encrypt", "--master-key-file", d.path("master.key"), "--audit-log", d.path("audit.log"))})
	if err := n.Launch(ctx); err != nil {
		return err
	}
	d.Holdfast = turn.Holdfast{Endpoints: []string{n.Endpoint()}, Admins: []string{n.Admin()}, PIDs: []int{n.PID()}, Kill: n.Kill}
	// The readiness probe of package fault does not trust the CA. The admin port serves the settings once the node is ready.
	for {
		_, err := d.Get(ctx, 0, "/settings")
		if err == nil {
			return nil
		}
		if !n.Running() || !ctxtime.Sleep(ctx, 5*time.Millisecond) {
			return errors.Join(fmt.Errorf("wait for node: %w; its last output was:\n%s", err, n.Output()), n.Kill())
		}
	}
}

// createKeys writes a CA, the node's certificate and a master key, and makes the load trust the CA.
func (d *deployment) createKeys(ctx context.Context, binary string) error {
	for _, arguments := range [][]string{{"cert", "ca"}, {"cert", "node", "node", "--host", serverName}} {
		cmd := exec.CommandContext(ctx, binary, append(arguments, "--dir", d.dir)...)
		cmd.Env = []string{} // HOLDFAST_CA_DIR could select a real CA
		if output, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("create certificate: %w: %s", err, output)
		}
	}
	ca, err := os.ReadFile(d.path("ca.pem"))
	if err != nil {
		return err
	}
	d.tls = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: serverName}
	d.tls.RootCAs.AppendCertsFromPEM(ca) // without a CA, the first connection fails
	return os.WriteFile(d.path("master.key"), []byte(fault.NewMasterKey()), 0o600)
}
