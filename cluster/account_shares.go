package cluster

import (
	"holdfast.internal/internal/usage"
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

func (r resource) isFullOf(definitions usage.Amount) bool {
	return r.limit > 0 && r.held(definitions) >= (r.limit-min(r.own, r.limit/2))/100*definitionsPercent
}

func (r resource) isBeyondShare(a usage.Amount) bool { return r.held(a) > r.limit/accountShare }

// exceedsShare reports whether a command must be throttled for what its own account holds.
func (n *Node) exceedsShare(c raftfsm.Command) bool {
	info := n.machine.Describe(c)
	if info.Defines == "" && info.Defers == "" {
		return false
	}
	holdsMuch := func(r resource, account string, class usage.Class) (much bool) {
		n.machine.View(func(v raftfsm.View) { much = r.isBeyondShare(v.UsageOf(account, class)) })
		return much
	}
	totals, memory := n.machine.Usage(), n.memoryResource()
	if info.Defers != "" {
		return memory.held(totals[usage.Unfinished]) >= memory.limit/unfinishedShare && holdsMuch(memory, info.Defers, usage.Unfinished)
	}
	isTaken := func(r resource) bool {
		return r.isFullOf(totals[usage.Definitions]) && holdsMuch(r, info.Defines, usage.Definitions)
	}
	return isTaken(memory) || info.Bodies > 0 && isTaken(n.diskResource(totals))
}

// LargeDefinitions returns the accounts that can add no definitions, because they hold too much of this
// node's memory or disk.
func (n *Node) LargeDefinitions() (holders []usage.Holder) {
	totals := n.machine.Usage()
	for _, r := range []resource{n.memoryResource(), n.diskResource(totals)} {
		if r.isFullOf(totals[usage.Definitions]) {
			n.machine.View(func(v raftfsm.View) { holders = append(holders, r.holders(v)...) })
		}
	}
	return holders
}

// holders returns the largest kind of definition of each account that is beyond its share.
func (r resource) holders(v raftfsm.View) (holders []usage.Holder) {
	places := map[string]int{}
	for item := range v.Usage() {
		if item.Kind.Class != usage.Definitions || !r.isBeyondShare(v.UsageOf(item.Account, usage.Definitions)) {
			continue
		}
		h := usage.Holder{Item: item, Resource: r.name, Bytes: r.held(item.Amount), Limit: r.limit}
		if i, found := places[item.Account]; !found {
			places[item.Account] = len(holders)
			holders = append(holders, h)
		} else if h.Bytes > holders[i].Bytes {
			holders[i] = h
		}
	}
	return holders
}
