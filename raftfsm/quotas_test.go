package raftfsm

import (
	"errors"
	"fmt"
	"testing"

	"holdfast.internal/iam"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func TestQuotas(t *testing.T) {
	const before, tenant, after = "111111111110", "111111111111", "111111111112"
	const most = 300 // more than one page of the topic directory
	for name, c := range map[string]struct {
		quotas iam.Quotas
		create func(sqs.QueueKey) Command
		remove Command
		isOver func(error) bool
	}{
		"queues": {
			iam.Quotas{Queues: most, Topics: 1},
			func(k sqs.QueueKey) Command { return sqs.CreateQueue{Queue: k} },
			sqs.DeleteQueue{Queue: sqs.QueueKey{Account: tenant, Name: "0"}},
			func(err error) bool { return isCode(err, sqs.OverLimit) },
		},
		"topics": {
			iam.Quotas{Queues: 1, Topics: most},
			func(k sqs.QueueKey) Command { return sns.CreateTopic{Topic: sns.TopicKey(k)} },
			sns.DeleteTopic{Topic: sns.TopicKey{Account: tenant, Name: "0"}},
			func(err error) bool {
				refusal, ok := errors.AsType[*sns.Error](err)
				return ok && refusal.Code == sns.TopicLimitExceeded
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTestMachine(t)
			create := func(account string, n int) Command {
				return c.create(sqs.QueueKey{Account: account, Name: fmt.Sprint(n)})
			}
			m.must(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: tenant}, iam.UpdateAccount{ID: tenant, Quotas: &c.quotas}}})
			for n := range most {
				for _, account := range []string{tenant, before, after} {
					m.must(create(account, n))
				}
			}
			m.restoreSelf()
			m.must(create(tenant, 0)) // succeeds because the resource already exists
			m.must(create(after, most))
			m.must(c.remove)
			rivals := m.Apply(m.entry(create(tenant, most), create(tenant, most+1))).(*Applied).Outcomes
			if rivals[0].Err != nil || !c.isOver(rivals[1].Err) {
				t.Errorf("two for the last place: got %v and %v, want the second one refused", rivals[0].Err, rivals[1].Err)
			}
		})
	}
}
