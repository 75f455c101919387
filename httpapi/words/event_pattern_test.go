package words

import (
	"strings"
	"testing"

	"holdfast.internal/sns"
)

func TestEventPatternErrorEndsWithItsPosition(t *testing.T) {
	_, err := sns.ParseEventPattern("{\n\"a\" [1]}")
	if got := EventPattern(err); !strings.HasSuffix(got, "value\n at [line: 2, column: 5]") {
		t.Errorf("got %q", got)
	}
}

func TestEventPatternErrors(t *testing.T) {
	for pattern, want := range map[string]string{
		`{"a":1}`:                               `"a" must be an object or an array`,
		`{"{0}":1}`:                             `"{0}" must be an object or an array`,
		`{}`:                                    "Empty objects are not allowed",
		`{"a" [1]}`:                             "Unexpected character ('[' (code 91)): was expecting a colon to separate field name and value",
		`{"a":[{"anything-but":[null]}]}`:       "Inside anything but list, start|null|boolean is not supported.",
		`{"a":[{"anything-but":{"prefix":1}}]}`: "prefix/suffix match pattern must be a string",
		`{"a":[{"anything-but":{"suffix":{"equals-ignore-case":"x"}}}]}`: "Value of anything-but must be an array or single string/number value.",
		`{"a":[{"wildcard":"*a*b*c*d*e*"}]}`:                             "Rule is too complex - try using fewer wildcard characters or fewer repeating character sequences after a wildcard character",
		strings.Repeat(" ", 4097):                                        "Pattern is longer than 4096 characters",
	} {
		_, err := sns.ParseEventPattern(pattern)
		text := EventPattern(err)
		if got, _, _ := strings.Cut(text, "\n at [line: "); got != "Event pattern is not valid. Reason: "+want || strings.Count(text, "line: ") > 1 {
			t.Errorf("%.60s: got %q", pattern, text)
		}
	}
}
