package eventlog

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

func TestFailedTargetsAreLoggedByRuleAndByScheduleGroup(t *testing.T) {
	var out strings.Builder
	u := newUndelivered(func() time.Duration { return 0 }, func() bool { return true }, slog.New(slog.NewTextHandler(&out, nil)))
	for i := range byte(3) {
		for _, service := range []string{target.Events, target.Scheduler} {
			u.notify([]sns.Event{{
				Kind: sns.DeliveryFailed, Topic: sns.TopicKey{Account: "1", Name: target.TopicName(service, "n")},
				Subscription: sns.SubscriptionID{i + 1}, SourceARN: fmt.Sprint("source", i), Outcome: sns.QueueGone,
			}})
		}
	}
	for _, e := range u.due() {
		u.warn(e)
	}
	got := out.String()
	if strings.Count(got, "bus=n rule=source") != 3 || strings.Count(got, `schedule_group=n reason="queue does not exist" dead_letter_queue=none`) != 1 {
		t.Errorf("got %s", got)
	}
}
