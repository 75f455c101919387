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

// exposedPort is flag and address of a port that is open to the network; empty if none is.
func (f *serveFlags) exposedPort() string {
	for _, port := range f.clientPorts() {
		if host, _ := peer.SplitAddress(port.address); !cmdutil.IsLoopback(host) {
			return port.flag + " " + port.address
		}
	}
	return ""
}

// neverOpen reports whether the node must serve nobody unverified, whatever its state says.
func (f *serveFlags) neverOpen() bool { return !f.Insecure && f.exposedPort() != "" }

// seedAccess is the setting access of a new cluster.
func (f *serveFlags) seedAccess() raftfsm.PolicyMode {
	if f.neverOpen() || !f.Insecure && f.RootAccessKey != "" {
		return raftfsm.PoliciesEnforce
	}
	return raftfsm.PoliciesOpen
}

// bringsKeys reports whether somebody can sign in although the state has no users.
func (f *serveFlags) bringsKeys() bool { return f.RootAccessKey != "" || f.Identities != "" }

// checkExposure refuses to make a cluster that nobody can sign in to.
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

// checkAccess refuses flags that do not go with the state of a node that has one.
func (f *serveFlags) checkAccess(node *cluster.Node) error {
	switch enforced := node.Settings().Access == raftfsm.PoliciesEnforce; {
	case !enforced && f.neverOpen():
		return cmdutil.UsageError("%s is reachable from the network and authentication is disabled: use a loopback address, "+
			"or pass --insecure until you have run `holdfast settings set access enforce`", f.exposedPort())
	case enforced && !f.bringsKeys() && !node.Identities().HasUsers():
		return cmdutil.UsageError("authentication is required, but there is no user and no root key: %s", rootKeyAdvice)
	}
	return nil
}

// checkMemberAccess is checkAccess for a member, whose state may be missing or old at its start: it
// refuses only by one that has caught up. Meanwhile the ports keep to neverOpen.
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

// watchAccess refuses the start of a node that is alone, and ends a member once it knows enough.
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
