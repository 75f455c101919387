package servecmd

import (
	"context"
	"fmt"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/lib/ctxtime"
	"holdfast.internal/raftfsm"
)

type portFlag struct{ flag, address string }

func (f *serveFlags) clientPorts() []portFlag {
	return []portFlag{{"--listen", f.Listen}, {"--admin", f.Admin}}
}

// exposedPort returns the flag and address of the first client port that is not on loopback, or "" if there is none.
func (f *serveFlags) exposedPort() string {
	for _, port := range f.clientPorts() {
		if host, _ := peer.SplitAddress(port.address); !cmdutil.IsLoopback(host) {
			return port.flag + " " + port.address
		}
	}
	return ""
}

// neverOpen reports whether the node must reject unauthenticated requests, regardless of the access setting.
func (f *serveFlags) neverOpen() bool { return !f.Insecure && f.exposedPort() != "" }

// seedAccess returns the initial value of the "access" setting for a new cluster.
func (f *serveFlags) seedAccess() raftfsm.PolicyMode {
	if f.neverOpen() || !f.Insecure && f.RootAccessKey != "" {
		return raftfsm.PoliciesEnforce
	}
	return raftfsm.PoliciesOpen
}

// bringsKeys reports whether the flags supply access keys, so that clients can authenticate before any user is stored.
func (f *serveFlags) bringsKeys() bool { return f.RootAccessKey != "" || f.Identities != "" }

// checkExposure rejects a new, network-reachable cluster that requires authentication but has no access key.
func (f *serveFlags) checkExposure() error {
	for _, port := range f.clientPorts() {
		if _, err := peer.SplitAddress(port.address); err != nil {
			return fmt.Errorf("%s %q: expected HOST:PORT", port.flag, port.address)
		}
	}
	if f.neverOpen() && !f.bringsKeys() && store.IsEmpty(f.Data) {
		return fmt.Errorf("%s is reachable from the network and there is no root key: %s; or use a loopback address, or pass --insecure to disable authentication",
			f.exposedPort(), rootKeyAdvice)
	}
	return nil
}

// checkAccess rejects flags that conflict with the access setting and users in the node's existing state.
func (f *serveFlags) checkAccess(node *cluster.Node) error {
	switch enforced := node.Settings().Access == raftfsm.PoliciesEnforce; {
	case !enforced && f.neverOpen():
		return cmdutil.UsageError("%s is reachable from the network and authentication is disabled: use a loopback address, "+
			"or pass --insecure until you have run `holdfast settings set access enforce`", f.exposedPort())
	case enforced && !f.bringsKeys() && !node.Identities().HasCallers():
		return cmdutil.UsageError("authentication is required, but there is no user and no root key: %s", rootKeyAdvice)
	}
	return nil
}

// checkMemberAccess is checkAccess for a cluster member, whose state may be missing or stale at startup. It returns an
// error only after the node has caught up. Until then, the ports enforce neverOpen.
func (f *serveFlags) checkMemberAccess(ctx context.Context, node *cluster.Node) error {
	for {
		if node.AwaitFormed(ctx) == nil {
			if f.checkAccess(node) == nil {
				return nil
			}
			if node.CatchUp(ctx) == nil {
				return f.checkAccess(node)
			}
		}
		if !ctxtime.Sleep(ctx, time.Second) {
			return nil
		}
	}
}

// watchAccess runs checkAccess at once on a single node. On a cluster member it runs the check in the background, and
// stops the node if the check fails.
func (b *broker) watchAccess(ctx context.Context, f *serveFlags) error {
	if b.peerPort == nil {
		return f.checkAccess(b.node)
	}
	go func() {
		if err := f.checkMemberAccess(ctx, b.node); err != nil {
			b.ended <- err
		}
	}()
	return nil
}
