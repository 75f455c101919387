package admin_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"holdfast.internal/sqs"
)

// ailingQueue returns queue statistics with every field set, although no real queue has both locked and noisy groups.
func ailingQueue(name string, lockedAt sqs.Time) sqs.QueueCensus {
	return sqs.QueueCensus{
		Queue: sqs.QueueKey{Account: "000000000000", Name: name}, Visible: 100,
		Poison:       sqs.PoisonCensus{Count: 2, OldestSentAt: 100_000},
		LockedGroups: 3, LongestLock: sqs.LockedGroup{Name: `a"b`, Since: lockedAt, Receives: 4, InFlight: 1, Waiting: 5},
		NoisyGroups: 6, Noisiest: sqs.NoisyGroup{Name: "loud", Messages: 7},
		Activity: sqs.Activity{
			Since: 8, LastReceiveAt: 9, LapsedLeases: 10, OutdatedDeletes: 11, OutdatedChanges: 12,
			Processing: sqs.ProcessingTime{Samples: 13, P50: time.Second, P99: 40 * time.Second},
			Rates:      sqs.Rates{Over: time.Minute, Sent: 1, Received: 180, Deleted: 150, Growth: -120},
		},
	}
}

func TestQueueFigures(t *testing.T) {
	node, q := newNode(), ailingQueue("q", 940_000)
	node.queues = []sqs.QueueCensus{q}
	node.described = sqs.QueueDescription{QueueCensus: q, Locked: []sqs.LockedGroup{q.LongestLock}, Noisy: []sqs.NoisyGroup{q.Noisiest}}
	const figures = `"poison":2,"poison_oldest_ms":900000,"locked_groups":3,"longest_lock_ms":60000,"noisy_groups":6,` +
		`"activity_since_ms":8,"last_receive_ms":9,"sent_per_second":0.02,"received_per_second":3,"deleted_per_second":2.5,` +
		`"growth_per_second":-2,"drain_ms":50000,"processing_samples":13,"processing_p50_ms":1000,"processing_p99_ms":40000,` +
		`"lapsed_leases":10,"outdated_deletes":11,"outdated_visibility_changes":12`
	const groups = `"locked":[{"name":"a\"b","since_ms":940000,"locked_ms":60000,"receives":4,"in_flight":1,"waiting":5}],` +
		`"noisy":[{"name":"loud","messages":7}]`
	for _, test := range []struct{ path, want string }{
		{"/queues", figures}, {"/queues/000000000000/q", figures}, {"/queues/000000000000/q", groups},
	} {
		got := call(t, newHandler(node, 10), http.MethodGet, test.path, "", http.StatusOK)
		if !strings.Contains(strings.Join(strings.Fields(got), ""), test.want) {
			t.Errorf("%s: got %s, want in it %s", test.path, got, test.want)
		}
	}
}

func TestFigureMetrics(t *testing.T) {
	node := newNode()
	node.queues = []sqs.QueueCensus{ailingQueue("a", 940_000), ailingQueue("b", 940_001), ailingQueue("c", 800_000), ailingQueue("d", 900_000)}
	got := holdfastLines(call(t, newHandler(node, 2), http.MethodGet, "/metrics", "", http.StatusOK))
	for _, want := range []string{
		`poison_messages{account="000000000000",queue="a"} 2`,
		`longest_locked_group_waiting_messages{account="000000000000",group="a\"b",queue="a"} 5`,
		`noisiest_group_messages{account="000000000000",group="loud",queue="a"} 7`,
		`noisiest_group_messages{account="000000000000",group="loud",queue="b"} 7`,
		`poison_messages{account="",queue="~other"} 4`,
		`age_of_oldest_poison_message_seconds{account="",queue="~other"} 900`,
		`locked_groups{account="",queue="~other"} 6`,
		`longest_group_lock_seconds{account="",queue="~other"} 200`,
		`time_to_drain_seconds{account="",queue="~other"} 50`,
		`processing_time_p99_seconds{account="",queue="~other"} 40`,
		`lapsed_leases_total{account="",queue="~other"} 20`,
		`outdated_deletes_total{account="",queue="~other"} 22`,
		`outdated_visibility_changes_total{account="",queue="~other"} 24`,
	} {
		if !strings.Contains(got, "holdfast_sqs_"+want+"\n") {
			t.Errorf("got no line %s", want)
		}
	}
	if n := strings.Count(got, `",group="`); n != 3 {
		t.Errorf("got %d series that name a group, want 3: none of a young lock, none of the sum", n)
	}
}
