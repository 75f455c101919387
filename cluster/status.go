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

// Status is a node's report on itself and on the cluster.
type Status struct {
	Node      string
	ClusterID string
	Version   string
	Format    FormatStatus
	PID       int
	Uptime    time.Duration
	Ready     bool
	Reasons   []string // why the node is not ready
	Held      []string // why this node is applying backpressure; a subset of HoldReasons
	Near      []string // limits that this node is near or has reached; a subset of WarnedLimits
	Role      string   // leader, follower, candidate, nonvoter, standby, removed, superseded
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
	Encrypted bool // whether the data directory is encrypted

	// NearCapacity maps each of the CapacityStages that is nearly saturated to the percentage of the last ten minutes for
	// which it was busy or, for snapshots, throttled sends.
	NearCapacity map[string]int

	// Supersedes lists the IDs of the clusters that this node fences.
	Supersedes []string

	// MasterKeys lists the master keys held by this node and by each member that is up.
	MasterKeys []MemberKeys

	// ResourceErrors lists the parts of the resources file that could not be applied. The caller fills it in.
	ResourceErrors []string
}

// FormatStatus holds the current state version and the range of versions that this release supports.
type FormatStatus struct{ Current, Min, Max uint32 }

// GroupStatus describes the node's state in one Raft group. Commit, Applied, Last, First and Snapshot are log indexes.
type GroupStatus struct {
	Group        int
	Role         string
	Leader       string
	Term         uint64
	Commit       uint64
	Applied      uint64
	Last         uint64
	First        uint64 // oldest entry on disk, which may precede the first index known to Raft
	Snapshot     uint64
	LogBytes     int64 // size of the log on disk
	PendingBytes int64 // size of the message bodies that are not yet in a snapshot
	ParkedPolls  int
	Sessions     int
	Digests      []raftfsm.IndexedDigest
}

// TimeStatus describes cluster time as this node sees it.
type TimeStatus struct {
	Cluster    sqs.Time
	WallOffset time.Duration // how far this node's wall clock is ahead of cluster time
	RatePPM    int64         // how much faster cluster time runs than real time, in parts per million
}

// MemberStatus describes one member as this node sees it. Applied and the lag are as of the member's last ping
// response, whose age is LastContact. While a member is down, it is assumed to apply nothing, so its lag grows.
type MemberStatus struct {
	Name        string
	ID          string
	Peer        string // address of the member's peer port
	Suffrage    string // "voter" or "nonvoter"
	Standby     bool   // a non-voter that is never promoted
	Up          bool
	Reason      string        // why the member is down and how to fix it, if known
	Applied     uint64        // the member's applied index
	LagEntries  uint64        // how far the member's applied index was behind this node's at the last ping
	Behind      time.Duration // how long the member has lacked an entry that this node applied; 0 if it is down
	LastContact time.Duration // 0 for this node, and for a member that has never responded
	ClockOffset time.Duration // how far the member's wall clock is ahead of cluster time
	Version     string
	Console     string // address of the member's web console (Config.Console); empty for this node
	Encrypted   bool   // whether its data directory is encrypted; false if it has never responded

	// StandbyLag is an upper bound on the age of the oldest acknowledged write that a standby has not applied. Only the
	// leader can tell that it is 0. Other nodes add the age of their information.
	StandbyLag time.Duration

	// SigningPercent is how much of the member's CPU capacity signing SNS messages has recently taken; 0 if it is down.
	SigningPercent int
}

// DiskStatus describes the disk that holds the data directory.
type DiskStatus struct {
	FreeBytes    int64
	ReserveBytes int64
	State        string // "ok", "low" or "failed"
	FsyncP50     time.Duration
	FsyncP99     time.Duration
	Segments     int
	SegmentBytes int64
	// SnapshotPause is the longest time that a snapshot has blocked commands since the node started.
	SnapshotPause time.Duration

	DamagedFiles int    // number of damaged snapshot and segment files that are not yet repaired
	Damage       string // description of the damage in one of those files
	// Counters since the node started: completed scrubs, bytes read by scrubs, and repairs that left no damage.
	Scrubs, ScrubbedBytes, Repairs uint64
}

// MemoryStatus describes this process's memory. LimitBytes applies to the live heap after the last garbage collection.
type MemoryStatus struct{ RSSBytes, HeapBytes, LimitBytes int64 }

// Status returns the node's current status.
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
		s.Format.Current = 1 // the log may not be applied yet, so the state's version is unreliable
	}
	s.Ready, s.Reasons = n.Ready()
	s.NearCapacity = n.capacity.nearStages()
	s.Supersedes = n.stores.Identity().Supersedes
	s.Members, s.MasterKeys = n.memberStatus(group, s.Time.WallOffset), n.memberKeys()
	n.machine.View(func(v raftfsm.View) {
		s.Totals, s.Topics = v.Queues().Totals(s.Time.Cluster), v.Topics().Totals()
		s.Drops = v.DropTotals()
		s.Groups[0].Sessions = v.Sessions()
	})
	return s
}

// memberStatus describes the members of Raft's configuration, sorted by name.
func (n *Node) memberStatus(own GroupStatus, wallOffset time.Duration) (list []MemberStatus) {
	for _, server := range n.group.servers() {
		m := MemberStatus{
			Name: nameOf(server.ID), ID: string(server.ID), Peer: "in-memory", Suffrage: strings.ToLower(server.Suffrage.String()),
		}
		m.Standby = n.group.isStandby(seat{Target: peer.Target{Name: m.Name}, votes: server.Suffrage == raft.Voter})
		if m.Standby {
			m.StandbyLag = n.standbyLag(server.ID)
		}
		if target, err := peer.ParseTarget(string(server.Address)); err == nil {
			m.Peer = target.Address
		}
		if server.ID == n.group.id {
			m.Up, m.Applied, m.ClockOffset, m.Version = true, own.Applied, wallOffset, n.config.Version
			m.Encrypted, m.SigningPercent = n.stores.Encrypted, n.signingPercent()
		} else if r, ok := n.members.newest(m.Name); ok {
			m.LastContact = n.config.Elapsed() - r.at
			m.Up, m.Applied, m.Version = m.LastContact <= upFor, r.Applied, r.Version
			m.ClockOffset, _ = n.clock.PeerOffset(m.Name)
			if server.Suffrage != raft.Voter && m.Up && r.Clock.Estimate != 0 { // the clock tracks only voters
				m.ClockOffset = time.Duration(r.Clock.Wall - r.Clock.Estimate)
			}
			m.LagEntries, m.Console, m.Encrypted = r.lag, r.Console, r.Encrypted
			if m.Up {
				m.Behind, m.SigningPercent = r.at-r.milestoneAt, r.SigningPercent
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

func (n *Node) signingPercent() int { return int(100 * n.signing.Share()) }

// FullDigest returns a digest of the whole current state. See raftfsm.Machine.FullDigest.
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

// status returns the fields of GroupStatus that come from Raft and the state machine.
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
	case g.stores.Identity().SupersededBy != "":
		return "superseded"
	case g.isRemoved():
		return "removed"
	case state == raft.Leader:
		return "leader"
	case state == raft.Candidate:
		return "candidate"
	case g.isStandby(own):
		return "standby"
	case !own.votes || g.stores.Identity().Joining:
		return "nonvoter"
	default:
		return "follower"
	}
}

// snapshotIndex returns the index of Raft's newest snapshot, or 0 if there is none.
func snapshotIndex(r *raft.Raft) uint64 {
	index, _ := strconv.ParseUint(r.Stats()["last_snapshot_index"], 10, 64) // Raft exposes this index only as a string
	return index
}
