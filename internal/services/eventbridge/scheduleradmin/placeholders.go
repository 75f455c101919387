package scheduleradmin

import "holdfast.internal/internal/services/eventbridge/scheduler"

// maxPlaceholderReads bounds the disk reads of one health check. Later checks read the remaining schedules.
const maxPlaceholderReads = 100

// placeholders holds the placeholder roles of the schedules that one health check examines, by revision.
type placeholders struct {
	roles, previous map[uint64]string
	reads           int
}

// placeholderOf is like placeholderRole, but reuses the results of the previous health check.
func (s *service) placeholderOf(p *placeholders, sc *scheduler.Schedule) string {
	role := p.previous[sc.Revision]
	if role == "" && p.reads < maxPlaceholderReads {
		role, p.reads = s.placeholderRole(sc), p.reads+1
	}
	p.roles[sc.Revision] = role
	return role
}
