package cluster

import (
	"fmt"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/raftfsm"
)

// Consumers cannot free the space taken by definitions, or by fan-outs that wait for their own account's quota. An
// account that filled a node with either would block the sends of all accounts, so an account that holds a large share
// is throttled first, without affecting the others.
//
// Usage is replicated, so the node that gets a request decides, against its own limits.

const (
	// Definitions may take definitionsPercent of the memory or disk that remains after the node's own needs. The node
	// needs ownMemory and ownDisk, mostly for the log and the metric history, but at most half of each is counted.
	definitionsPercent = 75
	ownMemory, ownDisk = 32 << 20, 128 << 20
	// Unfinished fan-outs may take 1/unfinishedShare of the memory.
	unfinishedShare = 4
	// An account that takes less than 1/accountShare of a resource is exempt from both limits.
	accountShare = 64
)

// resource is the memory or the disk of a node. Its sizes are in bytes.
type resource struct {
	name       string // HeldForMemory or HeldForDisk
	limit, own int64
	held       func(usage.Amount) int64 // returns how many bytes of this resource an amount takes
}

func (n *Node) memoryResource() resource {
	return resource{HeldForMemory, n.config.Memory, ownMemory, func(a usage.Amount) int64 { return int64(a.Memory) }}
}

// diskResource returns the disk. Its limit is the bytes already stored plus the free space above the reserve.
func (n *Node) diskResource(totals usage.Totals) resource {
	r := n.gauges.read()
	disk := resource{HeldForDisk, r.stored + r.free - n.config.DiskReserve, ownDisk, func(a usage.Amount) int64 { return int64(a.BodyBytes) }}
	if n.config.FreeDisk == nil {
		disk.limit = 0 // the node has no disk
	}
	// Definitions from before state version 6 have no recorded size. If only definitions have bodies, estimate their
	// sizes from the body files on disk.
	if all := totals[usage.Definitions]; r.lowDisk && all.Bodies > 0 && all.Bodies == totals.Sum().Bodies && int64(all.BodyBytes) < r.bodies/2 {
		disk.held = func(a usage.Amount) int64 { return r.bodies / int64(all.Bodies) * int64(a.Bodies) }
	}
	return disk
}

// threshold returns the total usage of a class, over all accounts, at which large accounts are throttled.
func (r resource) threshold(class usage.Class) int64 {
	if class == usage.Unfinished {
		return r.limit / unfinishedShare
	}
	return (r.limit - min(r.own, r.limit/2)) / 100 * definitionsPercent
}

func (r resource) isFullOf(class usage.Class, totals usage.Totals) bool {
	return r.limit > 0 && r.held(totals[class]) >= r.threshold(class)
}

func (r resource) share() int64 { return r.limit / accountShare }

// checkShare returns an error if c must be throttled because its account holds too much memory or disk. The error
// matches ErrOverloaded and wraps a usage.ShareError.
func (n *Node) checkShare(c raftfsm.Command) error {
	info := n.machine.Describe(c)
	account, class := info.Defines, usage.Definitions
	if info.Defers != "" {
		account, class = info.Defers, usage.Unfinished
	}
	if account == "" {
		return nil
	}
	totals := n.machine.Usage()
	check := func(r resource) (err error) {
		if !r.isFullOf(class, totals) {
			return nil
		}
		var exceeds bool
		n.machine.View(func(v raftfsm.View) { exceeds = r.held(v.UsageOf(account, class)) > r.share() && r.growsWith(v, c) })
		if exceeds {
			err = fmt.Errorf("%w: %w", n.group.admission.reject(), usage.ShareError{Class: class, Resource: r.name})
		}
		return err
	}
	if err := check(n.memoryResource()); err != nil || class != usage.Definitions || info.Bodies == 0 {
		return err
	}
	return check(n.diskResource(totals))
}

// growsWith reports whether c increases the use of r. Any command other than an update is assumed to.
func (r resource) growsWith(v raftfsm.View, c raftfsm.Command) bool {
	for updater := range fsm.Implementing[fsm.Updater](v.States()) {
		if growth, isUpdate := updater.Growth(c); isUpdate {
			return r.held(growth) > 0
		}
	}
	return true
}

// LargeAccounts returns the accounts that are throttled because their definitions or unfinished
// fan-outs hold too much of this node's memory or disk.
func (n *Node) LargeAccounts() (holders []usage.Holder) {
	totals := n.machine.Usage()
	add := func(r resource, class usage.Class) {
		if r.isFullOf(class, totals) {
			n.machine.View(func(v raftfsm.View) { holders = append(holders, r.holders(v, class, totals)...) })
		}
	}
	add(n.memoryResource(), usage.Definitions)
	add(n.diskResource(totals), usage.Definitions)
	add(n.memoryResource(), usage.Unfinished)
	return holders
}

// holders returns each account whose usage of a class exceeds its share of r.
func (r resource) holders(v raftfsm.View, class usage.Class, totals usage.Totals) (holders []usage.Holder) {
	places := map[string]int{}
	for item := range v.Usage() {
		bytes := r.held(v.UsageOf(item.Account, class))
		if item.Kind.Class != class || bytes <= r.share() {
			continue
		}
		if i, found := places[item.Account]; !found {
			places[item.Account] = len(holders)
			holders = append(holders, usage.Holder{
				Item: item, Resource: r.name, Bytes: bytes, Total: r.held(totals[class]), Share: r.share(), Threshold: r.threshold(class),
			})
		} else if r.held(item.Amount) > r.held(holders[i].Amount) {
			holders[i].Item = item
		}
	}
	return holders
}
