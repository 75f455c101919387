package sns_test

import (
	"strings"
	"testing"

	"holdfast.internal/sns"
)

// The costs decide where a fan-out pauses, so they must not depend on which keys a match has to look up, or on the
// patterns that were matched before it.
func TestPatternIsChargedForAllOfItsKeys(t *testing.T) {
	event := sns.NewPayload(nil, `{"a":"x","b":{"c":1},"r":[{"d":1,"e":1},{"d":2}]}`)
	for _, tt := range []struct {
		pattern        string
		matched        bool
		work, examined int
	}{
		{`{"a":["x"],"b":{"c":[1]}}`, true, 8, 133},
		{`{"a":["y"],"b":{"c":[1]}}`, false, 7, 91},
		{`{"a":["x"],"z":[{"exists":false}]}`, true, 6, 74},
		{`{"a":["y"],"` + strings.Repeat("n.", 31) + `n":[1]}`, false, 9, 601},
		{`{"a":["x"],"b":{"c":[{"exists":false}]}}`, false, 6, 91},
		{`{"r":{"d":[1],"e":[{"exists":false}]}}`, false, 13, 259},
		{`{"r":{"d":[2],"e":[{"exists":false}]}}`, true, 13, 291},
		{`{"b":{"c":[1]},"$or":[{"a":["y"]},{"r":{"d":[2]}}]}`, true, 14, 259},
	} {
		p, err := sns.ParseEventPattern(tt.pattern)
		if err != nil {
			t.Fatal(err)
		}
		work, examined := event.Work(), event.Examined()
		matched, _ := p.Match(event)
		if work, examined = event.Work()-work, event.Examined()-examined; matched != tt.matched || work != tt.work || examined != tt.examined {
			t.Errorf("%s: got %t, %d, %d, want %t, %d, %d", tt.pattern, matched, work, examined, tt.matched, tt.work, tt.examined)
		}
	}
}
