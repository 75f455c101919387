package admin

import (
	"fmt"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/raftfsm/loss"
	"holdfast.internal/raftfsm"
)

// Status is the response to GET /status. Operators' tools rely on the field names and nesting, so fields may be added
// but never renamed.
type Status struct {
	Node      string   `json:"node"`
	ClusterID string   `json:"cluster_id"`
	Version   string   `json:"version"`
	Format    Format   `json:"format"`
	PID       int      `json:"pid"`
	UptimeMS  int64    `json:"uptime_ms"`
	Ready     bool     `json:"ready"`
	Reasons   []string `json:"reasons"`    // why the node is not ready
	SendsHeld []string `json:"sends_held"` // why this node throttles sends and other writes that grow the state: disk, memory, bodies
	NearLimit []string `json:"near_limit"` // resources that are running out on this node: disk, memory
	Role      string   `json:"role"`       // leader, follower, candidate, nonvoter, standby, removed or superseded
	Leader    string   `json:"leader"`     // node name of the leader; empty if unknown
	Term      uint64   `json:"term"`
	Groups    []Group  `json:"groups"`
	Time      Time     `json:"time"`
	Members   []Member `json:"members"`
	Disk      Disk     `json:"disk"`
	Totals    Totals   `json:"totals"`
	Memory    Memory   `json:"memory"`
	Secrets   Secrets  `json:"secrets"`
	Encrypted bool     `json:"encrypted"` // whether the data directory is encrypted

	MemberKeys []MemberKeys `json:"member_keys,omitempty"` // master keys held by this node and by the members that are up

	Supersedes []string `json:"supersedes,omitempty"` // IDs of the clusters that this node fences

	// NearCapacity maps each nearly saturated stage (apply, commit, snapshot) to a percentage of the last ten minutes.
	NearCapacity map[string]int `json:"near_capacity,omitempty"`

	// Dropped counts dropped messages and deliveries by loss.Cause. Causes with a zero count are omitted.
	Dropped map[string]uint64 `json:"dropped,omitempty"`

	Certificates []Certificate `json:"certificates"`
	Backup       *Backup       `json:"backup,omitempty"` // set only if backups are scheduled
	Audit        *audit.Status `json:"audit,omitempty"`  // set only if the audit log is enabled

	ConsoleURL string `json:"console_url,omitempty"` // set only if a console URL is configured

	ResourceErrors []string `json:"resource_errors,omitempty"` // errors from applying the --resources file

	LastUnsentSMSMS int64 `json:"last_unsent_sms_ms,omitempty"` // when this node last accepted a publish to a phone number
}

// IsSuperseded reports whether a failover has fenced the node.
func (s *Status) IsSuperseded() bool { return s.Role == "superseded" }

// Certificate describes a TLS certificate that connections to this node depend on.
type Certificate struct {
	Name     string           `json:"name"` // peer, peer-ca (the CA that signed the peer certificate) or api
	NotAfter time.Time        `json:"not_after"`
	State    CertificateState `json:"state,omitempty"`
	// AcceptedUntil is set while other members still accept this certificate although it has expired.
	AcceptedUntil time.Time `json:"accepted_until,omitzero"`
}

// CertificateState indicates how close a certificate is to expiry, according to its node's clock.
type CertificateState string

// The states of a certificate.
const (
	CertificateValid    CertificateState = "valid"
	CertificateExpiring CertificateState = "expiring"
	CertificateExpired  CertificateState = "expired"
)

// Format holds the state format version in use and the range of versions that this binary supports.
type Format struct {
	Current uint32 `json:"current"`
	Min     uint32 `json:"min"`
	Max     uint32 `json:"max"`
}

// Group is a Raft group as this node sees it. The fields from Commit to Snapshot are log indexes.
type Group struct {
	Group        int      `json:"group"`
	Role         string   `json:"role"`
	Leader       string   `json:"leader"`
	Term         uint64   `json:"term"`
	Commit       uint64   `json:"commit"`
	Applied      uint64   `json:"applied"`
	Last         uint64   `json:"last"`
	First        uint64   `json:"first"` // index of the oldest entry on disk
	Snapshot     uint64   `json:"snapshot"`
	LogBytes     int64    `json:"log_bytes"`
	PendingBytes int64    `json:"pending_bytes"` // size of the message bodies not yet in a snapshot
	ParkedPolls  int      `json:"parked_polls"`
	Sessions     int      `json:"sessions"`
	Digests      []Digest `json:"digests"` // state digests taken every 4,096 entries, in ascending order
}

// Digest is the running digest of the state at an index. Two nodes that differ
// at the same index have diverged.
type Digest struct {
	Index uint64 `json:"index"`
	XXH64 string `json:"xxh64"` // 16 hex digits
}

// Time compares cluster time with this machine's wall clock.
type Time struct {
	ClusterMS    int64 `json:"cluster_ms"`     // cluster time in Unix milliseconds
	WallOffsetMS int64 `json:"wall_offset_ms"` // this machine's wall clock minus cluster time
	RatePPM      int64 `json:"rate_ppm"`       // how much faster cluster time runs than real time, in parts per million
}

// Member is a node of the cluster. Its applied index and lag date from its last response to this node, except that the
// lag keeps growing while the member is down.
type Member struct {
	Name          string `json:"name"`
	ID            string `json:"id"` // Raft server ID
	Peer          string `json:"peer"`
	Suffrage      string `json:"suffrage"`          // voter or nonvoter
	Standby       bool   `json:"standby,omitempty"` // a non-voter that is never promoted
	Up            bool   `json:"up"`
	Reason        string `json:"reason"` // why the member is down and how to fix it, if known
	Applied       uint64 `json:"applied"`
	LagEntries    uint64 `json:"lag_entries"`         // entries that this node had applied and the member had not, when last polled
	BehindMS      int64  `json:"behind_ms,omitempty"` // how long the member, while up, has lacked an entry that this node has applied
	LastContactMS int64  `json:"last_contact_ms"`     // age of the member's last response; 0 for this node or if it never responded
	ClockOffsetMS int64  `json:"clock_offset_ms"`
	Version       string `json:"version"`
	ConsoleURL    string `json:"console_url,omitempty"` // set for other members whose console URL can be determined
	Encrypted     bool   `json:"encrypted"`             // whether the member's data directory is encrypted; false if it never responded

	// StandbyLagMS is an upper bound on the age of the oldest acknowledged write that a standby has not applied.
	StandbyLagMS int64 `json:"standby_lag_ms,omitempty"`

	// SigningPercent is how much of the member's CPU capacity signing SNS messages has recently taken.
	SigningPercent int `json:"signing_percent,omitempty"`
}

// HasResponded reports whether the member has ever responded to this node. If not, Encrypted is unknown.
func (m Member) HasResponded() bool { return m.Up || m.LastContactMS > 0 }

// Disk describes the file system that holds the data directory, and the Raft log stored there.
type Disk struct {
	FreeBytes    int64  `json:"free_bytes"`
	ReserveBytes int64  `json:"reserve_bytes"`
	State        string `json:"state"` // ok, low or failed
	FsyncP50US   int64  `json:"fsync_p50_us"`
	FsyncP99US   int64  `json:"fsync_p99_us"`
	Segments     int    `json:"segments"` // number of message body segment files
	SegmentBytes int64  `json:"segment_bytes"`
	// SnapshotPauseUS is the longest time that a snapshot has blocked commands since the node started.
	SnapshotPauseUS int64 `json:"snapshot_pause_us"`
	// DamagedFiles counts the snapshot files and segments that await repair. Damage describes one of them.
	DamagedFiles int    `json:"damaged_files,omitempty"`
	Damage       string `json:"damage,omitempty"`
}

// Totals counts the resources and messages in the replicated state.
type Totals struct {
	Queues          int    `json:"queues"`
	Topics          int    `json:"topics"`
	Subscriptions   int    `json:"subscriptions"`
	Visible         int    `json:"visible"`
	InFlight        int    `json:"in_flight"`
	Delayed         int    `json:"delayed"`
	JobsWaiting     int    `json:"jobs_waiting"`       // pending deliveries in any state
	JobsOldestDueMS int64  `json:"jobs_oldest_due_ms"` // how long the oldest due delivery has been due
	Damaged         int    `json:"damaged"`            // queues closed after a panic
	DamagedTopics   int    `json:"damaged_topics"`     // topics closed after a panic
	Lost            uint64 `json:"lost"`               // messages and deliveries in Status.Dropped that count as data loss
}

// Memory describes the memory usage of the process.
type Memory struct {
	RSSBytes   int64 `json:"rss_bytes"`   // 0 if unknown, as on macOS
	HeapBytes  int64 `json:"heap_bytes"`  // heap size after the last garbage collection
	LimitBytes int64 `json:"limit_bytes"` // heap size above which sends are throttled
}

// newStatus converts s to its JSON representation. Lists are never null.
func newStatus(s cluster.Status) Status {
	return Status{
		Node:       s.Node,
		ClusterID:  s.ClusterID,
		Version:    s.Version,
		Format:     Format(s.Format),
		PID:        s.PID,
		UptimeMS:   s.Uptime.Milliseconds(),
		Ready:      s.Ready,
		Reasons:    append([]string{}, s.Reasons...),
		SendsHeld:  append([]string{}, s.Held...),
		Secrets:    newSecrets(s.Secrets),
		MemberKeys: each(s.MasterKeys, func(m cluster.MemberKeys) MemberKeys { return MemberKeys(m) }),
		Encrypted:  s.Encrypted,
		NearLimit:  append([]string{}, s.Near...),
		Role:       s.Role,
		Leader:     s.Leader,
		Term:       s.Term,
		Supersedes: s.Supersedes,
		Groups:     each(s.Groups, newGroup),
		Time: Time{
			ClusterMS:    int64(s.Time.Cluster),
			WallOffsetMS: s.Time.WallOffset.Milliseconds(),
			RatePPM:      s.Time.RatePPM,
		},
		Members:      each(s.Members, newMember),
		NearCapacity: s.NearCapacity,
		Disk: Disk{
			FreeBytes:    s.Disk.FreeBytes,
			ReserveBytes: s.Disk.ReserveBytes,
			State:        s.Disk.State,
			FsyncP50US:   s.Disk.FsyncP50.Microseconds(),
			FsyncP99US:   s.Disk.FsyncP99.Microseconds(),
			Segments:     s.Disk.Segments,
			SegmentBytes: s.Disk.SegmentBytes,

			SnapshotPauseUS: s.Disk.SnapshotPause.Microseconds(),
			DamagedFiles:    s.Disk.DamagedFiles,
			Damage:          s.Disk.Damage,
		},
		Totals: Totals{
			Queues:        s.Totals.Queues,
			Topics:        s.Topics.Topics,
			Subscriptions: s.Topics.Confirmed + s.Topics.Pending,
			Visible:       s.Totals.Visible,
			InFlight:      s.Totals.InFlight,
			Delayed:       s.Totals.Delayed,
			Damaged:       s.Totals.Damaged,
			DamagedTopics: s.Topics.Damaged,
			Lost:          s.Drops.Lost(),

			JobsWaiting:     s.Topics.Jobs,
			JobsOldestDueMS: overdueMS(s.Topics.OldestDue, s.Time.Cluster),
		},
		Memory:  Memory(s.Memory),
		Dropped: newDropped(s.Drops),

		Certificates:   []Certificate{},
		ResourceErrors: s.ResourceErrors,
	}
}

func newDropped(totals loss.Totals) map[string]uint64 {
	dropped := map[string]uint64{}
	for cause, n := range totals.All {
		if n > 0 {
			dropped[cause.String()] = n
		}
	}
	return dropped
}

func newGroup(g cluster.GroupStatus) Group {
	return Group{
		Group:        g.Group,
		Role:         g.Role,
		Leader:       g.Leader,
		Term:         g.Term,
		Commit:       g.Commit,
		Applied:      g.Applied,
		Last:         g.Last,
		First:        g.First,
		Snapshot:     g.Snapshot,
		LogBytes:     g.LogBytes,
		PendingBytes: g.PendingBytes,
		ParkedPolls:  g.ParkedPolls,
		Sessions:     g.Sessions,
		Digests:      each(g.Digests, newDigest),
	}
}

func newDigest(d raftfsm.IndexedDigest) Digest {
	return Digest{Index: d.Index, XXH64: fmt.Sprintf("%016x", d.Sum)}
}

// Membership returns voter, nonvoter or standby.
func (m Member) Membership() string {
	if m.Standby {
		return "standby"
	}
	return m.Suffrage
}

func newMember(m cluster.MemberStatus) Member {
	return Member{
		Name:           m.Name,
		ID:             m.ID,
		Peer:           m.Peer,
		Suffrage:       m.Suffrage,
		Standby:        m.Standby,
		StandbyLagMS:   m.StandbyLag.Milliseconds(),
		Up:             m.Up,
		Reason:         m.Reason,
		Applied:        m.Applied,
		LagEntries:     m.LagEntries,
		SigningPercent: m.SigningPercent,
		BehindMS:       m.Behind.Milliseconds(),
		LastContactMS:  m.LastContact.Milliseconds(),
		ClockOffsetMS:  m.ClockOffset.Milliseconds(),
		Version:        m.Version,
		ConsoleURL:     memberConsoleURL(m.Console, m.Peer),
		Encrypted:      m.Encrypted,
	}
}

func each[A, B any](list []A, f func(A) B) []B {
	out := make([]B, 0, len(list))
	for _, a := range list {
		out = append(out, f(a))
	}
	return out
}
