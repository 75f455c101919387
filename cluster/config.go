package cluster

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/clock"
	"holdfast.internal/cluster/host"
	"holdfast.internal/cluster/keyring"
	"holdfast.internal/cluster/peer"
	"holdfast.internal/cluster/store"
	"holdfast.internal/delivery"
	"holdfast.internal/internal/cluster/metricrecorder"
	"holdfast.internal/internal/cluster/snsworker"
	"holdfast.internal/internal/cluster/worker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/wal"
)

// Config configures a Node. Zero values are replaced by defaults in Start.
type Config struct {
	// DataDir is the node's folder. It is made with mode 0700 if it is missing.
	DataDir string
	// NodeName is the name by which operators know the node: 1–64 letters,
	// digits, dots, hyphens or underscores. Default "n1".
	NodeName string
	// Members are this node and whom it asks first; blank nodes that all have the same list
	// form a cluster of it. Later the members are those of raft's configuration. Without any
	// the node is alone: a cluster by itself, without a peer port.
	Members []peer.Target
	// Founder names the one of Members that forms a new cluster by itself; the others wait to be
	// added. Empty: all form it together.
	Founder string
	// PeerListener is where this member's peer port listens; the others reach it at
	// its address in Members. Start takes it over, and Close closes it.
	PeerListener net.Listener
	// PeerCredentials are for both directions. Nil: in the clear.
	PeerCredentials *peer.Credentials
	// Site tells whether the API listens on loopback only, and this node's peer and admin
	// ports, which no member calls as the endpoint of a subscription.
	Site delivery.Site
	// APIURL is where subscribers reach this node. It replaces the bootstrap node's address in
	// the links of the SNS messages that this node renders. Empty: that address stays.
	APIURL string
	// Seed is what the replicated settings are when the cluster forms. Later it
	// is only compared with them. Its cluster id and keys are not looked at.
	// Default raftfsm.DefaultSettings.
	Seed raftfsm.Settings
	// Services are those of the state machine. Nil: SQS, SNS and IAM.
	Services *raftfsm.Registry
	// SetCommand tells the operator how to put a value of Seed in force later; it may be nil.
	SetCommand func(raftfsm.NamedSetting) string
	// Workers run while this node leads. Nil: those of SNS, which an explicit list must include.
	Workers []worker.Factory
	// Metrics are recorded into Node.MetricStore once a minute. Nil: nothing is recorded.
	Metrics []metricrecorder.Part
	// Keyring seals and opens the secrets of access keys. Nil: they are stored plain.
	Keyring *keyring.Ring
	// ReadKeyring reads the file of Keyring again, to detect changes. It may be nil.
	ReadKeyring func() (*keyring.Ring, error)
	// Encrypt creates DataDir encrypted with the master keys of Keyring, and rejects an existing
	// one that is not encrypted. An encrypted directory stays encrypted without it.
	Encrypt bool
	// RequestTimeout is how long a command may take, and the proposal of a receive.
	// Default 10 s.
	RequestTimeout time.Duration
	// Logger gets what operators want to know. Default: discarded.
	Logger *slog.Logger
	// Now is the wall clock. Default time.Now.
	Now func() time.Time
	// Elapsed is a clock without steps. Default CLOCK_BOOTTIME.
	Elapsed func() time.Duration
	// Fatal ends the process, with one of the exit codes, after every listener
	// and connection was closed: nothing may be acknowledged any more. It is
	// called at most once, from a goroutine that does not touch the disk.
	// Default: a panic.
	Fatal func(code int, err error)
	// Memory is the size of the live heap without Buffers, in bytes, from which growing
	// commands are held back. Default: half of host.Memory.
	Memory int64
	// Buffers, which may be nil, returns the bytes that client connections and their requests and
	// responses are using. It is called concurrently, from the start.
	Buffers func() int64
	// DiskReserve is the free space, in bytes, below which growing commands are
	// held back. Default 1 GiB.
	DiskReserve int64
	// ScrubInterval is how often the snapshot and the segments are verified in the background.
	// Default 24 h; negative: never.
	ScrubInterval time.Duration
	// SnapshotEntries, for tests, has a snapshot taken after so many entries.
	// Default 0: only by the triggers of an ordinary node.
	SnapshotEntries uint64
	// RetainLog, for tests, is how many bytes of log stay behind a snapshot for members that
	// lag. 0: the defaults of package wal.
	RetainLog int64
	// Console is the address that the web console listens on, if any, after https:// with TLS.
	// The other members remember it.
	Console string
	// Version is shown in Status.
	Version string
	// Ephemeral is for a node whose data end with it: it does not wait for the disk, and elects
	// itself at once. It must be alone, and DataDir must be there and empty.
	Ephemeral bool
	// InMemory, for tests in virtual time, replaces DataDir.
	InMemory *store.InMemory
	// FreeDisk, for tests, replaces asking the file system of DataDir.
	FreeDisk func() (int64, error)

	retainBytes, retainLimit int64 // of the log; other than the defaults in tests

	// peerDial, for tests, replaces TCP.
	peerDial func(ctx context.Context, address string) (net.Conn, error)
	// callEndpoint, for tests, replaces the network towards endpoints.
	callEndpoint func(context.Context, delivery.Request) delivery.Result
	// wrapFSM, for tests, intercepts the calls from raft to the state machine.
	wrapFSM func(raft.BatchingFSM) raft.BatchingFSM
}

var nodeName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

func (c Config) withDefaults() (Config, error) {
	if c.NodeName == "" {
		c.NodeName = "n1"
	}
	if c.Seed.Account == "" {
		c.Seed = raftfsm.DefaultSettings()
	}
	if c.Workers == nil {
		c.Workers = snsworker.All()
	}
	if c.RequestTimeout == 0 {
		c.RequestTimeout = 10 * time.Second
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Now == nil {
		c.Now = time.Now //nolint:forbidigo // the one place where the wall clock comes in
	}
	if c.Elapsed == nil {
		c.Elapsed = clock.NewSteady().Elapsed
	}
	if c.retainBytes == 0 {
		c.retainBytes, c.retainLimit = cmp.Or(c.RetainLog, wal.DefaultRetainBytes), cmp.Or(c.RetainLog, wal.DefaultRetainLimit)
	}
	if c.Fatal == nil {
		c.Fatal = func(code int, err error) { panic(fmt.Sprintf("cluster: exit %d: %v", code, err)) }
	}
	if c.Memory == 0 {
		available, _ := host.Memory()
		c.Memory = available / 2
	}
	if c.DiskReserve == 0 {
		c.DiskReserve = 1 << 30
	}
	c.ScrubInterval = cmp.Or(c.ScrubInterval, defaultScrubInterval)
	if c.FreeDisk == nil {
		c.FreeDisk = freeSpaceOf(c.DataDir)
	}
	switch {
	case !nodeName.MatchString(c.NodeName):
		return c, fmt.Errorf("check node name %q: must match %s", c.NodeName, nodeName)
	case c.DataDir == "" && c.InMemory == nil:
		return c, fmt.Errorf("check data directory: no directory was specified")
	}
	return c, c.checkMembers()
}

// CheckMembers fails for a list of members that no cluster can have: it needs two
// at least, each with a name and an address of its own, and node among them.
func CheckMembers(members []peer.Target, node string) error {
	names, addresses := map[string]bool{}, map[string]bool{}
	for _, m := range members {
		_, err := peer.SplitAddress(m.Address)
		switch {
		case !nodeName.MatchString(m.Name):
			return fmt.Errorf("member %q: the name must match %s", m, nodeName)
		case err != nil:
			return fmt.Errorf("member %q: expected NAME=HOST:PORT", m)
		case names[m.Name]:
			return fmt.Errorf("member %q is listed twice", m.Name)
		case addresses[m.Address]:
			return fmt.Errorf("member %q has the same address as another member", m)
		}
		names[m.Name], addresses[m.Address] = true, true
	}
	switch {
	case !names[node]:
		return fmt.Errorf("this node, %q, is not among the members", node)
	case len(members) < 2:
		return fmt.Errorf("the list contains only this node: omit it for a single node, or also list the nodes that will join")
	}
	return nil
}

func (c Config) checkMembers() error {
	if len(c.Members) == 0 {
		return nil
	}
	if c.PeerListener == nil {
		return fmt.Errorf("check members: no peer port was specified")
	}
	if err := CheckMembers(c.Members, c.NodeName); err != nil {
		return fmt.Errorf("check members: %w", err)
	}
	return nil
}
