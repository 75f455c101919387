package sns

// FailedInvocation is the latest failed attempt of a subscription or target whose deliveries go to a function.
type FailedInvocation struct {
	Subscription SubscriptionKey
	Function     string // ARN
	Failure
}

// FailedInvocations returns a FailedInvocation for each subscription and target that has one. It is read-only.
func (s *State) FailedInvocations() (all []FailedInvocation) {
	for t := range s.all.All {
		if t.jobs == nil {
			continue
		}
		for o := range t.jobs.outboxes.All {
			if sub := o.subscription(); sub.protocol == Lambda && o.health.LastFailure.At != 0 {
				all = append(all, FailedInvocation{SubscriptionKey{Topic: t.key, ID: o.id}, sub.endpoint, o.health.LastFailure})
			}
		}
	}
	return all
}
