package cluster

import (
	"fmt"

	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/raftfsm"
)

// No consumer can free the space of definitions, or that of fan-outs which wait for their own
// account's quota. If one account could fill a node with either, it would stop the sends of all. So
// an account that holds much of them is throttled early, and alone.
//
// The ledgers are replicated, so the node that gets a request decides, against its own limits.

const (
	// Definitions may take definitionsPercent of what a node's own needs leave of a resource. Those
	// are mostly the log and the metric history, and count as half of the resource at most.
	definitionsPercent = 75
	ownMemory, ownDisk = 32 << 20, 128 << 20
	// Unfinished fan-outs may take this part of the memory.
	unfinishedShare = 4
	// Neither limit applies to an account that takes less than this part of the resource.
	accountShare = 64
)

// resource is the memory or the disk of a node. Its sizes are in bytes.
type resource struct {
	name       string // a reason for backpressure
	limit, own int64
	held       func(usage.Amount) int64 // returns how much of it an amount takes
}

func (n *Node) memoryResource() resource {
	return resource{HeldForMemory, n.config.Memory, ownMemory, func(a usage.Amount) int64 { return int64(a.Memory) }}
}

// diskResource is what the node has stored, and could still store above its reserve.
func (n *Node) diskResource(totals usage.Totals) resource {
	r := n.gauges.read()
	disk := resource{HeldForDisk, r.stored + r.free - n.config.DiskReserve, ownDisk, func(a usage.Amount) int64 { return int64(a.BodyBytes) }}
	if n.config.FreeDisk == nil {
		disk.limit = 0 // the node has no disk
	}
	// Definitions from before state version 6 do not know their sizes. If nothing else has bodies, the files tell.
	if all := totals[usage.Definitions]; r.lowDisk && all.Bodies > 0 && all.Bodies == totals.Sum().Bodies && int64(all.BodyBytes) < r.bodies/2 {
		disk.held = func(a usage.Amount) int64 { return r.bodies / int64(all.Bodies) * int64(a.Bodies) }
	}
	return disk
}

// threshold is how much all accounts may hold of a class before the large ones are throttled.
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

// checkShare returns an error if a command must be throttled for what its own account holds. The
// error matches ErrOverloaded, and has a usage.ShareError.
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

// growsWith reports whether a command takes more of the resource. Only an update can take no more.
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

// holders returns each account that holds more of a class than its share.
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
