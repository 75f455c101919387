// Package nemesis runs a cluster of three real processes and injects faults into it, using package fault.
//
// Catalogue lists the faults, Probe reports which of them this machine can inject, and NewPlan schedules them from a
// seed. Cluster.Execute runs one step: it injects a fault, holds it, heals it, and waits until all nodes serve. Faults
// never overlap, so a node that does not recover indicates a broker bug. The quorum and backup fault families also
// check a property that a history cannot show, and report a violation as ErrNoCommit or ErrBadRestore.
//
// A fault registers two kinds of cleanup as it runs. Changes to the machine (links, disks, clocks, cgroups, signals)
// are always undone, even if the context is canceled. Operator repairs (starting nodes, replacing a member with a
// corrupt data directory) take time, so after a cancellation they are left to the next Heal. After Close, no process,
// mount, cgroup or namespace remains. If this process is killed, the nodes and namespaces go with it, but the disks
// under Options.Dir stay mounted and anything frozen stays frozen.
//
// The package touches only what Start created, never the machine's own clock, caches or network.
package nemesis
