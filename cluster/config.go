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
	// DataDir is the node's data directory. It is created with mode 0700 if it is missing.
	DataDir string
	// NodeName is the name by which operators know the node: 1–64 letters,
	// digits, dots, hyphens or underscores. Default "n1".
	NodeName string
	// Members lists this node and the peers to contact at startup. Empty nodes that all have the same list bootstrap a
	// cluster from it; after that, Raft's configuration defines the members. Without Members, the node runs as a single
	// node with no peer port.
	Members []peer.Target
	// Founder names the node in Members that bootstraps a new cluster by itself, while the others wait to be added. If
	// it is empty, all nodes bootstrap together.
	Founder string
	// PeerListener is the listener of the peer port, which other nodes reach at this node's address in Members. Start
	// takes ownership of it, and Close closes it.
	PeerListener net.Listener
	// PeerCredentials secure incoming and outgoing peer connections. If nil, peer traffic is unencrypted.
	PeerCredentials *peer.Credentials
	// Site says whether the API listens on loopback only, and lists this node's peer and admin ports, which all members
	// block as subscription endpoints.
	Site delivery.Site
	// APIURL is where subscribers reach this node. If set, it replaces the bootstrap node's address in the links of the
	// SNS messages that this node renders.
	APIURL string
	// Seed holds the initial replicated settings of a new cluster. An existing cluster only compares its settings with
	// it. Its cluster ID and keys are ignored. Default raftfsm.DefaultSettings.
	Seed raftfsm.Settings
	// SeedGiven names the settings of Seed that the operator specified. Other settings that are at their default are not
	// compared.
	SeedGiven []string
	// Services are the services that the state machine runs. Default: SQS, SNS and IAM.
	Services *raftfsm.Registry
	// SetCommand returns the command line with which an operator can apply a value of Seed later. It may be nil.
	SetCommand func(raftfsm.NamedSetting) string
	// Workers run while this node leads. Default: the SNS workers, which an explicit list must also include.
	Workers []worker.Factory
	// Metrics are recorded into Node.MetricStore once a minute. Nil: nothing is recorded.
	Metrics []metricrecorder.Part
	// Keyring encrypts and decrypts the secrets of access keys. If nil, they are stored in plain text.
	Keyring *keyring.Ring
	// ReadKeyring reads the file of Keyring again, to detect changes. It may be nil.
	ReadKeyring func() (*keyring.Ring, error)
	// Encrypt creates DataDir encrypted with the master keys of Keyring, and rejects an existing
	// one that is not encrypted. An encrypted directory stays encrypted without it.
	Encrypt bool
	// RequestTimeout bounds each command, and the proposal of each receive. Default 10 s.
	RequestTimeout time.Duration
	// Logger receives the log for operators. Default: discard.
	Logger *slog.Logger
	// Now is the wall clock. Default time.Now.
	Now func() time.Time
	// Elapsed is a monotonic clock. Default CLOCK_BOOTTIME.
	Elapsed func() time.Duration
	// Fatal must close every listener and connection, so that nothing more is acknowledged, and then exit the process
	// with code. It is called at most once, from a goroutine that does no disk I/O. Default: panic.
	Fatal func(code int, err error)
	// Memory is the size of the live heap in bytes, excluding Buffers, above which state-growing commands are
	// throttled. Default: half of host.Memory.
	Memory int64
	// Buffers, which may be nil, returns the bytes that client connections and their requests and
	// responses are using. It is called concurrently, from the start.
	Buffers func() int64
	// DiskReserve is the free space, in bytes, below which state-growing commands are throttled. Default 1 GiB.
	DiskReserve int64
	// ScrubInterval is how often the snapshot and the segments are verified in the background.
	// Default 24 h; negative: never.
	ScrubInterval time.Duration
	// SnapshotEntries, for tests, also triggers a snapshot after this many entries. 0 disables the trigger.
	SnapshotEntries uint64
	// RetainLog, for tests, is how many bytes of log are kept after a snapshot for lagging members. 0 selects the
	// defaults of package wal.
	RetainLog int64
	// Console is the listen address of the web console, if any, prefixed with https:// if it uses TLS. The other
	// members remember it.
	Console string
	// Version is shown in Status.
	Version string
	// Ephemeral is for a node whose data need not outlive the process. The node does not wait for the disk, and elects
	// itself immediately. It must be a single node, and DataDir must exist and be empty.
	Ephemeral bool
	// InMemory, for tests in virtual time, replaces DataDir.
	InMemory *store.InMemory
	// FreeDisk, for tests, replaces the query for the free space in DataDir.
	FreeDisk func() (int64, error)

	retainBytes, retainLimit int64 // log retention limits, which tests override

	// peerDial, for tests, replaces TCP.
	peerDial func(ctx context.Context, address string) (net.Conn, error)
	// callEndpoint, for tests, replaces the network calls to subscription endpoints.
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
		c.Now = time.Now //nolint:forbidigo // the default of the injected wall clock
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

// CheckMembers validates a member list: it must have at least two members with unique names and addresses, and must
// include node.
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
