package trouble

import (
	"fmt"
	"maps"
	"slices"
)

// stageTexts describes each stage that can saturate, given a percentage, and how to relieve it.
var stageTexts = map[string]string{
	"apply": "Applying log entries has taken %d%% of the last ten minutes. " +
		"Send, receive and delete in batches, or use faster cores; more cores do not help.",
	"commit": "Group commit has been %d%% full over the last ten minutes. " +
		"Lower the fsync latency of the voters and the round trip between them, or send smaller messages.",
	"snapshot": "Sends have been throttled for %d%% of the last ten minutes, because snapshots did not save message bodies fast enough. " +
		"Check the node's log for failed snapshots, and that every member has free disk space and runs this release. " +
		"Otherwise raise --memory on every member, which helps between 768 MiB and 8 GiB, or use faster disks.",
}

// examineCapacity reports each stage of a node that is nearly saturated.
func (r *Report) examineCapacity(n Node) {
	for _, stage := range slices.Sorted(maps.Keys(n.NearCapacity)) {
		r.seen(nearCapacity, nodeSubject(n.Name), stage, func(sh shell) (string, string) {
			text := fmt.Sprintf("The node is near its throughput limit in the stage %s. ", stage)
			if format, ok := stageTexts[stage]; ok { // a newer member may report other stages
				text += fmt.Sprintf(format, n.NearCapacity[stage]) + " "
			}
			return text + "To grow further, move queues to another cluster (docs/regions.md).", sh.holdfast("status")
		})
	}
}
