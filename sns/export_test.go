package sns

// Matches reports whether the message passes the filter policy.
func (p *FilterPolicy) Matches(m *Payload) bool { return p.Evaluate(m) == Matched }

// Size estimates the policy's memory use in bytes.
func (p *FilterPolicy) Size() int { return p.size() }

// Remains returns how many subscriptions and per-owner lists (holdings) of deleted topics still await cleanup, and the
// number of confirmation tokens across all topics.
func (s *State) Remains() (left, tokens int) {
	for _, t := range s.deleted {
		left += len(t.holdings) + t.directory.Len()
	}
	return left, len(s.tokens)
}

// Texts returns the number of interned strings that subscriptions share.
func (s *State) Texts() int { return len(s.texts) }

// SetSteps lowers the step budget per log entry, so that even a small fan-out spans several entries.
func (s *State) SetSteps(n int) { s.steps, s.left = n, n }

// AppendTo appends the complete snapshot encoding to dst, in the newest state version.
func (z *Frozen) AppendTo(dst []byte) []byte {
	z.Encode(0, func(part []byte) { dst = append(dst, part...) })
	return dst
}

// SetJobLimits overrides the limits on pending deliveries, MaxJobs and MaxSubscriptionJobs.
func (s *State) SetJobLimits(total, perSubscription int) {
	s.jobLimits = jobLimits{total, perSubscription}
}
