package scheduleradmin

import (
	"holdfast.internal/cluster"
	"holdfast.internal/internal/services/eventbridge/scheduler"
)

// Sample returns the names of the schedules that an examination reads if a group's share is size.
func Sample(node *cluster.Node, group scheduler.GroupKey, size int) (names []string) {
	s := &service{node: node}
	for sc := range s.sample(s.inspector(), group, size) {
		names = append(names, sc.Name)
	}
	return names
}
