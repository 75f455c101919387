package work_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/work"
)

func TestKeyOfAForgedEnvelopeIsSafeAsAFileName(t *testing.T) {
	inBubble(t, "q", 0, func(f *fixture) {
		ids := []string{"../../x", "a\n", "a\x00b", "\x1b[31m", "-rf", ".", `a\b`, "$(x)", "é", strings.Repeat("x", 300)}
		for _, id := range ids {
			envelope := string(testenv.Value(json.Marshal(map[string]string{"Type": "Notification", "TopicArn": "t", "MessageId": id})))
			f.send(envelope, envelope)
		}
		f.runFor(time.Second, work.Options{}, returns(nil))
		safe, copies := regexp.MustCompile(`^[0-9a-f]{64}@q$`), map[string]int{}
		for _, call := range f.calls() {
			copies[call.Key]++
		}
		expect(f, "different keys", len(copies), len(ids))
		for key, n := range copies {
			if !safe.MatchString(key) || n != 2 {
				f.Errorf("got the key %q %d times, want a safe one for both copies", key, n)
			}
		}
	})
}
