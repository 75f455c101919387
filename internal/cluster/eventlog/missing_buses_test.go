package eventlog

import (
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/pure/target"
	"holdfast.internal/sns"
)

func TestMissingBusesShareOneLineAMinute(t *testing.T) {
	var out strings.Builder
	var now time.Duration
	m := newMissingBuses(func() time.Duration { return now }, func() bool { return true }, slog.New(slog.NewTextHandler(&out, nil)))
	for second := range 100 {
		now = time.Duration(second) * time.Second
		m.notify([]sns.Event{{Kind: sns.BusMissing, Topic: sns.TopicKey{Account: "1", Name: target.TopicName(target.Events, "b"+strconv.Itoa(second))}}})
		for _, due := range m.due() {
			m.warn(due)
		}
	}
	if got := out.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "account=1 bus=b0\n") || !strings.Contains(got, "bus=b60\n") {
		t.Errorf("got %s", got)
	}
}
