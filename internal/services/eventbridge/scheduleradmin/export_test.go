package scheduleradmin

import (
	"holdfast.internal/cluster"
	"holdfast.internal/internal/services/eventbridge/scheduler"
)

// Sample returns the names of the schedules that a health check reads from a group, given a sample size.
func Sample(node *cluster.Node, group scheduler.GroupKey, size int) (names []string) {
	s := &service{node: node}
	for sc := range s.sample(s.inspector(), group, size) {
		names = append(names, sc.Name)
	}
	return names
}
