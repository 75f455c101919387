package loss

import (
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// Estimate derives totals from the counters of the existing queues and topics. It replaces the Ledger in state versions
// before Version, and provides a new Ledger's initial totals.
func Estimate(now sqs.Time, queues *sqs.State, topics *sns.State) (t Totals) {
	sums := queues.Totals(now)
	t[Expired], t[DamagedBody] = sums.Expired, sums.Lost
	for _, c := range topics.Census() {
		t[Undeliverable] += c.Failed - c.Redriven
		t[SMSNotSent] += c.Texts
		if c.Archive != nil {
			t[ReplaySkipped] += c.Archive.Unreadable
		}
	}
	for _, c := range topics.JobCensus() {
		t[Undeliverable] += c.Failed - c.Redriven
	}
	return t
}
