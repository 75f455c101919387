package sns

// Matches reports whether the message is for the subscription with this policy.
func (p *FilterPolicy) Matches(m *Payload) bool { return p.Evaluate(m) == Matched }

// Size estimates the memory of the policy.
func (p *FilterPolicy) Size() int { return p.size() }

// Remains counts what deleted topics have left behind: holdings and subscriptions.
// tokens are those that are known, of all topics.
func (s *State) Remains() (left, tokens int) {
	for _, t := range s.deleted {
		left += len(t.holdings) + t.directory.Len()
	}
	return left, len(s.tokens)
}

// Texts is how many texts are kept for subscriptions to share.
func (s *State) Texts() int { return len(s.texts) }

// SetSteps makes entries do so little that cursors are needed for few
// subscriptions.
func (s *State) SetSteps(n int) { s.steps, s.left = n, n }

// AppendTo appends all parts of the encoding, in the newest version.
func (z *Frozen) AppendTo(dst []byte) []byte {
	z.Encode(0, func(part []byte) { dst = append(dst, part...) })
	return dst
}

// SetJobLimits replaces MaxJobs and MaxSubscriptionJobs.
func (s *State) SetJobLimits(total, perSubscription int) {
	s.jobLimits = jobLimits{total, perSubscription}
}
