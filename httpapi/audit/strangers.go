package audit

import "time"

// Bounds of the refusals of unknown callers that are logged in one second. Whoever
// reaches a port could else fill the log.
const (
	maxPerStranger = 10
	maxStrangers   = 100
)

// strangers counts the refusals of unknown callers in the current second, by address.
type strangers struct {
	second   int64
	refusals map[string]int
}

// admit reports whether one more refusal is to be logged.
func (s *strangers) admit(address string, now time.Time) bool {
	if s.refusals == nil || now.Unix() != s.second {
		s.second, s.refusals = now.Unix(), map[string]int{}
	}
	n := s.refusals[address]
	if n == maxPerStranger || n == 0 && len(s.refusals) == maxStrangers {
		return false
	}
	s.refusals[address]++
	return true
}
