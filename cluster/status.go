package cluster

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Status is what a node says of itself and of the cluster.
type Status struct {
	Node      string
	ClusterID string
	Version   string
	Format    FormatStatus
	PID       int
	Uptime    time.Duration
	Ready     bool
	Reasons   []string // why it is not ready
	Held      []string // why this node holds back what makes the state larger, of HoldReasons
	Near      []string // the limits that this node is near, or at, of WarnedLimits
	Role      string   // leader, follower, candidate, nonvoter, removed
	Leader    string   // name of the leader's node; empty if none is known
	Term      uint64
	Groups    []GroupStatus
	Time      TimeStatus
	Members   []MemberStatus
	Disk      DiskStatus
	Totals    sqs.Totals
	Topics    sns.Totals
	Drops     loss.Totals
	Memory    MemoryStatus
	Secrets   SecretsStatus
	Encrypted bool // its data directory

	// MasterKeys covers this node and the members that are up.
	MasterKeys []MemberKeys

	// ResourceErrors is left for the process to fill in: it lists what could not be applied of its resources file.
	ResourceErrors []string
}

// FormatStatus is about the versions of the state.
type FormatStatus struct{ Current, Min, Max uint32 }

// GroupStatus is the node's part in one raft group. Indexes are of log entries.
type GroupStatus struct {
	Group        int
	Role         string
	Leader       string
	Term         uint64
	Commit       uint64
	Applied      uint64
	Last         uint64
	First        uint64 // the oldest on disk, which may be before what raft still counts as its log
	Snapshot     uint64
	LogBytes     int64 // on disk
	PendingBytes int64 // bodies that are in no snapshot
	ParkedPolls  int
	Sessions     int
	Digests      []raftfsm.IndexedDigest
}

// TimeStatus is about cluster time.
type TimeStatus struct {
	Cluster    sqs.Time
	WallOffset time.Duration // how far this node's wall clock is ahead
	RatePPM    int64         // by which cluster time runs faster than real time
}

// MemberStatus is one member as this node sees it. What it has applied, and how far
// it was behind, is as of its last answer, whose age is LastContact. Of one that is
// not up the lag grows, since nobody knows better.
type MemberStatus struct {
	Name        string
	ID          string
	Peer        string // address
	Suffrage    string // voter, nonvoter
	Up          bool
	Reason      string        // why it is not up, and what to do, if this node knows
	Applied     uint64        // index
	LagEntries  uint64        // that this node had applied when it asked, and the member had not
	Behind      time.Duration // for how long it has lacked an entry that this node has applied, while it was up
	LastContact time.Duration // 0 for this node, and for a member that has never answered
	ClockOffset time.Duration // how far its wall clock is ahead of cluster time
	Version     string
	Console     string // Config.Console of another member
	Encrypted   bool   // its data directory; false if it has never answered
}

// DiskStatus is about the disk of the data directory.
type DiskStatus struct {
	FreeBytes    int64
	ReserveBytes int64
	State        string // ok, low, failed
	FsyncP50     time.Duration
	FsyncP99     time.Duration
	Segments     int
	SegmentBytes int64
	// SnapshotPause is the longest for which a snapshot kept commands waiting
	// since the start.
	SnapshotPause time.Duration

	DamagedFiles int    // of the snapshot and the segments, that are not repaired yet
	Damage       string // what is wrong with one of them
	// Since the start: the scrubs that finished, the bytes that scrubs read, and the repairs that left no damage.
	Scrubs, ScrubbedBytes, Repairs uint64
}

// MemoryStatus is about this process. Limit is that of the heap, as the last garbage
// collection left it.
type MemoryStatus struct{ RSSBytes, HeapBytes, LimitBytes int64 }

// Status describes the node as of now.
func (n *Node) Status() Status {
	group := n.group.status()
	group.LogBytes = n.stores.LogBytes()
	group.PendingBytes = n.stores.Bodies.Pending()
	group.ParkedPolls = int(n.line.Parked())
	group.First = n.stores.Oldest()
	s := Status{
		Node:      n.config.NodeName,
		ClusterID: n.clusterID(),
		Version:   n.config.Version,
		Format:    FormatStatus{Current: n.machine.Settings().Version, Min: 1, Max: raftfsm.StateVersion},
		PID:       os.Getpid(),
		Uptime:    n.config.Elapsed() - n.startedAt,
		Role:      group.Role,
		Leader:    group.Leader,
		Term:      group.Term,
		Groups:    []GroupStatus{group},
		Time:      TimeStatus{Cluster: n.clock.Now()},
		Secrets:   n.secretsStatus(),
		Encrypted: n.stores.Encrypted,
		Disk:      n.diskStatus(),
		Held:      n.group.admission.reasons(),
		Near:      n.gauges.read().near,
		Memory: MemoryStatus{
			RSSBytes: residentMemory(), HeapBytes: n.gauges.read().heap, LimitBytes: n.config.Memory,
		},
	}
	s.Time.WallOffset, s.Time.RatePPM = n.clock.Offset()
	if !n.stores.Upgraded() {
		s.Format.Current = 1 // its log may not be applied yet
	}
	s.Ready, s.Reasons = n.Ready()
	s.Members, s.MasterKeys = n.memberStatus(group, s.Time.WallOffset), n.memberKeys()
	n.machine.View(func(v raftfsm.View) {
		s.Totals, s.Topics = v.Queues().Totals(s.Time.Cluster), v.Topics().Totals()
		s.Drops = v.DropTotals()
		s.Groups[0].Sessions = v.Sessions()
	})
	return s
}

// memberStatus describes the members by raft's configuration, by name.
func (n *Node) memberStatus(own GroupStatus, wallOffset time.Duration) (list []MemberStatus) {
	for _, server := range n.group.servers() {
		m := MemberStatus{
			Name: nameOf(server.ID), ID: string(server.ID), Peer: "in-memory", Suffrage: strings.ToLower(server.Suffrage.String()),
		}
		if target, err := peer.ParseTarget(string(server.Address)); err == nil {
			m.Peer = target.Address
		}
		if server.ID == n.group.id {
			m.Up, m.Applied, m.ClockOffset, m.Version = true, own.Applied, wallOffset, n.config.Version
			m.Encrypted = n.stores.Encrypted
		} else if r, ok := n.members.newest(m.Name); ok {
			m.LastContact = n.config.Elapsed() - r.at
			m.Up, m.Applied, m.Version = m.LastContact <= upFor, r.Applied, r.Version
			m.ClockOffset, _ = n.clock.PeerOffset(m.Name)
			m.LagEntries, m.Console, m.Encrypted = r.lag, r.Console, r.Encrypted
			if m.Up {
				m.Behind = r.at - r.milestoneAt
			} else {
				m.LagEntries = max(own.Applied, r.Applied) - r.Applied
			}
		}
		if err := n.members.silent(m.Name); err != nil && !m.Up {
			m.Reason = whyUnreachable(err, n.clusterID())
		}
		list = append(list, m)
	}
	slices.SortFunc(list, func(a, b MemberStatus) int { return strings.Compare(a.ID, b.ID) })
	return list
}

// FullDigest is that of the state as of now (raftfsm.Machine.FullDigest).
func (n *Node) FullDigest() raftfsm.IndexedDigest { return n.machine.FullDigest() }

func (n *Node) diskStatus() DiskStatus {
	r, segments := n.gauges.read(), n.stores.Segments()
	d := DiskStatus{
		FreeBytes: r.free, ReserveBytes: n.config.DiskReserve, State: "ok",
		FsyncP50: n.fsyncs.quantile(0.5), FsyncP99: n.fsyncs.quantile(0.99),
		Segments: segments.Segments, SegmentBytes: segments.Bytes,
		SnapshotPause: n.snapshotter.machine.longest(),
		Scrubs:        n.integrity.scrubs.Load(), ScrubbedBytes: n.integrity.scrubbed.Load(), Repairs: n.integrity.repairs.Load(),
	}
	if damage := n.knownDamage(); damage.Files > 0 {
		d.DamagedFiles, d.Damage = damage.Files, n.describeDamage(damage)
	}
	switch {
	case r.broken:
		d.State = "failed"
	case r.lowDisk:
		d.State = "low"
	}
	return d
}

// status is what the group itself knows.
func (g *group) status() GroupStatus {
	r := g.raft.Load()
	leader, _, _ := g.leader()
	return GroupStatus{
		Role:     g.role(),
		Leader:   leader.Name,
		Term:     r.CurrentTerm(),
		Commit:   g.commitIndex(),
		Applied:  g.machine.AppliedIndex(),
		Last:     r.LastIndex(),
		Snapshot: snapshotIndex(r),
		Digests:  g.machine.Digests(),
	}
}

func (g *group) role() string {
	own, _ := g.members.roster().named(nameOf(g.id))
	switch state := g.raft.Load().State(); {
	case g.isRemoved():
		return "removed"
	case state == raft.Leader:
		return "leader"
	case state == raft.Candidate:
		return "candidate"
	case !own.votes || g.stores.Identity().Joining:
		return "nonvoter"
	default:
		return "follower"
	}
}

// snapshotIndex is the index of raft's newest snapshot; 0 if there is none.
func snapshotIndex(r *raft.Raft) uint64 {
	index, _ := strconv.ParseUint(r.Stats()["last_snapshot_index"], 10, 64) // raft has it in no other form
	return index
}
