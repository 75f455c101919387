package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"holdfast.internal/jepsen/fault"
)

// Fault describes one kind of fault that can be injected.
type Fault struct {
	Name    string
	Family  string
	Summary string

	roles    []Role
	needs    []*need       // prerequisites, which Probe checks
	inject   injector      // nil if a prerequisite can never be met
	shortest time.Duration // minimum duration for the fault to have an effect
	overhead time.Duration // time that the plan allows for preparing and dismantling the fault
	outage   bool          // the fault may make the whole cluster unavailable
}

// injector injects a fault and returns once it has lasted long enough. As it runs, it registers the steps that heal the
// fault in injection.undo and Cluster.repairs.
type injector func(*injection, context.Context) error

// Role sequences. Successive injections of a fault cycle through its sequence to pick their targets.
var (
	one      = []Role{Leader, Follower, Leader}
	leader   = []Role{Leader}
	follower = []Role{Follower}
	majority = []Role{Majority}
	all      = []Role{All}
	standby  = []Role{Standby}
)

// Catalogue returns all faults, including those that cannot be injected.
func Catalogue() []Fault {
	return slices.Concat(processFaults, memberFaults, networkFaults, clockFaults, diskFaults, loadFaults, quorumFaults, backupFaults, siteFaults)
}

// Select expands a list of fault names, family names and "all" into distinct fault names, in Catalogue order.
func Select(names []string) ([]string, error) {
	faults, err := selectFaults(names)
	var selected []string
	for _, f := range faults {
		selected = append(selected, f.Name)
	}
	return selected, err
}

func selectFaults(names []string) ([]Fault, error) {
	faults := Catalogue()
	for _, name := range names {
		if !slices.ContainsFunc(faults, func(f Fault) bool { return f.goesBy(name) }) {
			return nil, fmt.Errorf("unknown fault %q: run holdfast jepsen doctor to list the faults", name)
		}
	}
	return slices.DeleteFunc(faults, func(f Fault) bool { return !slices.ContainsFunc(names, f.goesBy) }), nil
}

func (f Fault) goesBy(name string) bool {
	return slices.Contains([]string{f.Name, f.Family, "all"}, strings.TrimSpace(name))
}

func family(name string, faults []Fault) []Fault {
	for i := range faults {
		faults[i].Family = name
	}
	return faults
}

var processFaults = family("process", []Fault{
	{
		Name: "kill", Summary: "SIGKILL of one node",
		roles: one, inject: (*injection).kill,
	},
	{
		Name: "kill-majority", Summary: "SIGKILL of the leader and a follower",
		roles: majority, inject: (*injection).kill, outage: true,
	},
	{
		Name: "kill-all", Summary: "SIGKILL of all nodes at once",
		roles: all, inject: (*injection).kill, outage: true,
	},
	{
		Name: "pause", Summary: "SIGSTOP of one node",
		roles: one, inject: (*injection).pause,
	},
	{
		Name: "pause-long", Summary: "SIGSTOP of the leader for up to a minute",
		roles: leader, inject: (*injection).pause, shortest: 30 * time.Second,
	},
	{
		Name: "freeze", Summary: "one node in a frozen cgroup",
		roles: one, inject: restrain(fault.Frozen), needs: []*need{freezer},
	},
	{
		Name: "starve", Summary: "one node is limited to 5% of a CPU",
		roles: one, inject: restrain(fault.Starved), needs: []*need{quota},
	},
	{
		Name: "restart", Summary: "SIGTERM of one node",
		roles: one, inject: (*injection).restart,
	},
	{
		Name: "rolling-restart", Summary: "SIGTERM of each node in turn, after the previous node has recovered",
		roles: all, inject: (*injection).rollingRestart,
	},
	{
		Name: "rolling-upgrade", Summary: "rolling downgrade to the earlier release, then a rolling upgrade",
		roles: all, inject: (*injection).rollingUpgrade, needs: []*need{release},
	},
	{
		Name: "pause-commit", Summary: "the leader pauses between a commit and its response",
		roles: leader, inject: (*injection).pauseCommit, needs: []*need{failpoints}, shortest: 6 * time.Second, outage: true,
	},
	{
		Name: "crash-log", Summary: "SIGKILL just before or after an fsync of the log",
		roles: one, inject: crashAt("before-log-sync", "after-log-sync"), needs: []*need{failpoints},
	},
	{
		Name: "crash-apply", Summary: "SIGKILL just before or after entries are applied",
		roles: one, inject: crashAt("before-apply", "after-apply"), needs: []*need{failpoints},
	},
	{
		Name: "crash-answer", Summary: "SIGKILL just before a response",
		roles: one, inject: crashAt("before-answer"), needs: []*need{failpoints},
	},
	{
		Name: "crash-snapshot", Summary: "SIGKILL while a snapshot is written, or before it is renamed",
		roles: one, inject: crashAt("snapshot-write", "before-snapshot-rename"), needs: []*need{failpoints},
	},
	{
		Name: "crash-restore", Summary: "SIGKILL while the leader's snapshot is restored",
		roles: follower, inject: (*injection).crashInRestore, needs: []*need{failpoints},
	},
})

var memberFaults = family("members", []Fault{
	{
		Name: "snapshot-install", Summary: "a follower is partitioned until the entries that it needs are compacted",
		roles: follower, inject: (*injection).snapshotInstall,
	},
	{
		Name: "member-remove", Summary: "a member is removed, and added again",
		roles: one, inject: (*injection).removeMember, needs: []*need{members},
	},
	{
		Name: "member-replace", Summary: "a member loses its data directory, and is replaced",
		roles: one, inject: (*injection).replaceMember, needs: []*need{members},
	},
	{
		Name: "member-move", Summary: "a member restarts at a different address",
		roles: one, inject: (*injection).moveMember, needs: []*need{members},
	},
	{
		Name: "wipe-majority", Summary: "two nodes start with empty data directories, which are restored later",
		roles: majority, inject: (*injection).wipeMajority, outage: true,
	},
})

var networkFaults = family("network", []Fault{
	{
		Name: "cut", Summary: "one node is partitioned from its peers, but not from clients",
		roles: one, inject: (*injection).cut,
	},
	{
		Name: "split", Summary: "one node is partitioned from its peers and from clients",
		roles: one, inject: (*injection).split, needs: []*need{packets},
	},
	{
		Name: "cut-one-way", Summary: "one node can send to its peers but not receive, or the reverse",
		roles: one, inject: (*injection).cutOneWay,
	},
	{
		Name: "bridge", Summary: "the leader and a follower reach only the third node",
		roles: majority, inject: (*injection).bridge,
	},
	{
		Name: "flap", Summary: "the links of one node go down and up every 50 ms to 2 s",
		roles: one, inject: (*injection).flap, outage: true,
	},
	{
		Name: "delay", Summary: "the links of one node have 20 to 300 ms of latency, with jitter",
		roles: one, inject: (*injection).delay, outage: true,
	},
	{
		Name: "loss", Summary: "2 to 30% of one node's packets are lost, and others duplicated or reordered",
		roles: one, inject: (*injection).loss, needs: []*need{packets}, outage: true,
	},
	{
		Name: "bandwidth", Summary: "a follower that needs a snapshot is limited to 1 Mbit/s",
		roles: follower, inject: (*injection).bandwidth, shortest: 8 * time.Second,
	},
	{
		Name: "half-open", Summary: "a partition that outlasts the connections' keepalive",
		roles: one, inject: (*injection).cut, shortest: 16 * time.Second,
	},
	{
		Name: "cut-answers", Summary: "requests reach one node, but its responses are lost",
		roles: one, inject: (*injection).cutResponses, needs: []*need{packets}, shortest: 6 * time.Second,
	},
})

var clockFaults = family("clocks", []Fault{
	{
		Name: "clock", Summary: "the wall clock of one node jumps forward by up to an hour, then equally far behind",
		roles: one, inject: (*injection).jumpClock, needs: []*need{clocks},
	},
	{
		Name: "clock-strobe", Summary: "the wall clock of one node alternates every 200 ms between a second ahead and behind",
		roles: one, inject: (*injection).strobeClock, needs: []*need{clocks},
	},
	{
		Name: "clock-signature", Summary: "the wall clock of one node is 20 minutes ahead, more than signatures allow",
		roles: one, inject: (*injection).outrunSignatures, needs: []*need{clocks},
	},
	{
		Name: "clock-rate", Summary: "the monotonic clock of one node runs slow or fast",
		roles: one, needs: []*need{clockRate},
	},
	{
		Name: "clock-machine", Summary: "the clock of the whole machine jumps",
		roles: all, needs: []*need{machineClock},
	},
})

var diskFaults = family("disk", []Fault{
	{
		Name: "power", Summary: "one node loses power, and with it all unsynced writes",
		roles: one, inject: (*injection).power, needs: []*need{disks},
	},
	{
		Name: "power-majority", Summary: "the leader and a follower lose power",
		roles: majority, inject: (*injection).power, needs: []*need{disks}, outage: true,
	},
	{
		Name: "power-all", Summary: "all nodes lose power at once",
		roles: all, inject: (*injection).power, needs: []*need{disks}, outage: true,
	},
	{
		Name: "power-rename", Summary: "one node loses power right after a snapshot is renamed",
		roles: one, inject: (*injection).powerAfterRename, needs: []*need{disks, failpoints},
	},
	{
		Name: "disk-error", Summary: "every write and fsync of one node fails",
		roles: one, inject: (*injection).breakDisk, needs: []*need{disks},
	},
	{
		Name: "fsync-error", Summary: "a single fsync of the log fails",
		roles: one, inject: (*injection).failSync, needs: []*need{failpoints},
	},
	{
		Name: "disk-full", Summary: "the disk of one node is full",
		roles: one, inject: (*injection).fillDisk, needs: []*need{disks}, outage: true,
	},
	{
		Name: "disk-stall", Summary: "the file system of one node is frozen",
		roles: one, inject: (*injection).stallDisk, needs: []*need{disks}, shortest: 7 * time.Second, outage: true,
	},
	{
		Name: "disk-slow", Summary: "each fsync of one node's log takes 20 to 200 ms",
		roles: one, inject: (*injection).slowDisk, needs: []*need{failpoints},
	},
	{
		Name: "torn-tail", Summary: "the tail of one node's log is truncated or zeroed",
		roles: one, inject: (*injection).tearTail, needs: []*need{members},
	},
	{
		Name: "bit-flip", Summary: "a bit flips in the log, vote, snapshot or bodies of a stopped node",
		roles: one, inject: (*injection).flipWhileDown, needs: []*need{members},
	},
	{
		Name: "bit-flip-log", Summary: "a bit flips in one of the newest records of a stopped node",
		roles: one, inject: (*injection).flipInTail, needs: []*need{members},
	},
	{
		Name: "bit-flip-live", Summary: "a bit flips in the log, snapshot or bodies of a running node",
		roles: one, inject: (*injection).flipWhileUp, needs: []*need{members}, outage: true,
	},
	{
		Name: "bit-flip-majority", Summary: "a bit flips in the snapshots of two nodes",
		roles: majority, inject: (*injection).flipMajority, outage: true,
	},
	{
		Name: "stale-disk", Summary: "one node starts with a stale copy of its data directory",
		roles: one, inject: (*injection).staleDisk, needs: []*need{members},
	},
})

var loadFaults = family("load", []Fault{
	{
		Name: "connection-flood", Summary: "5,000 idle connections to one node, and 500 that send their headers slowly",
		roles: one, inject: (*injection).floodConnections, needs: []*need{descriptors},
	},
	{
		Name: "poll-flood", Summary: "2,000 long polls on one node",
		roles: one, inject: (*injection).floodPolls, needs: []*need{descriptors},
	},
	{
		Name: "slow-consumers", Summary: "messages are received and never deleted, up to the in-flight limit",
		roles: leader, inject: (*injection).hoardMessages,
	},
	{
		Name: "backlog", Summary: "SIGKILL of one node with a backlog of up to a million messages, as time allows",
		roles: one, inject: (*injection).backlog,
	},
})

// After each of these faults only a majority is healed, and it must commit.
var quorumFaults = family("quorum", []Fault{
	{
		Name: "quorum-kill", Summary: "SIGKILL of one or two nodes; then only a majority runs",
		roles: []Role{Leader, Follower, Majority}, inject: thenQuorum((*injection).kill), outage: true,
	},
	{
		Name: "quorum-cut", Summary: "one node is partitioned; then only it and one peer run",
		roles: one, inject: thenQuorum((*injection).cut), outage: true,
	},
	{
		Name: "quorum-power", Summary: "all nodes lose power; then only two run",
		roles: all, inject: thenQuorum((*injection).power), needs: []*need{disks}, outage: true,
	},
	{
		Name: "quorum-snapshot", Summary: "a follower needs a snapshot; then only it and one peer run",
		roles: follower, inject: thenQuorum((*injection).snapshotInstall), outage: true,
	},
	{
		Name: "quorum-stall", Summary: "as quorum-snapshot, and the follower's disk stalls right after the install",
		roles: follower, inject: (*injection).stallAfterSnapshot, needs: []*need{disks}, outage: true,
	},
	{
		Name: "quorum-members", Summary: "the members change while one is down; then only it and a new member run",
		roles: one, inject: (*injection).changeMembersWhileDown, needs: []*need{members}, outage: true,
	},
})

var backupFaults = family("backup", []Fault{
	{
		Name: "restore", Summary: "a backup is restored twice to a separate node, while a client keeps its receipt handles",
		roles: one, inject: (*injection).restore,
	},
})

// Each of these faults adds a second site, 80 ms away. Only a move may affect the voters' availability.
var siteFaults = family("site", []Fault{
	{
		Name: "site-cut", Summary: "the link to a standby's site is cut",
		roles: standby, inject: withStandby((*sites).cutLink), needs: []*need{members}, overhead: 6 * time.Second,
	},
	{
		Name: "site-slow", Summary: "the link to a standby's site has 100 to 500 ms of latency, and carries 1 Mbit/s",
		roles: standby, inject: withStandby((*sites).slowLink), needs: []*need{members}, overhead: 6 * time.Second,
	},
	{
		Name: "standby-pause", Summary: "SIGSTOP of a standby",
		roles: standby, inject: withStandby((*sites).pause), needs: []*need{members}, overhead: 6 * time.Second,
	},
	{
		Name: "standby-kill", Summary: "SIGKILL of a standby",
		roles: standby, inject: withStandby((*sites).kill), needs: []*need{members}, overhead: 6 * time.Second,
	},
	{
		Name: "site-move", Summary: "three standbys are promoted and the old voters removed; then the cluster moves back",
		roles: all, inject: (*injection).moveSite, needs: []*need{members}, overhead: time.Minute, outage: true,
	},
})
