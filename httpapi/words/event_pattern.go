package words

import (
	"errors"
	"fmt"
	"strings"

	"holdfast.internal/sns"
)

const invalidPattern = "Event pattern is not valid. Reason: "

// eventPatternTexts holds the EventBridge messages that differ from the SNS messages by more than their prefix (AWS
// recording test_event_pattern).
var eventPatternTexts = map[sns.Reason]string{
	sns.ReasonEventPatternStars:       "Rule is too complex - try using fewer wildcard characters or fewer repeating character sequences after a wildcard character",
	sns.ReasonEventPatternNestedAffix: snsTexts[sns.ReasonAnythingButValue],
}

// EventPattern returns the InvalidEventPatternException message for an error from sns.ParseEventPattern.
func EventPattern(err error) string {
	e, ok := errors.AsType[*sns.Error](err)
	if !ok {
		return invalidPattern + err.Error()
	}
	text, ok := eventPatternTexts[e.Reason]
	if !ok {
		text = snsTexts[e.Reason]
	}
	for _, prefix := range []string{filter, syntax, invalidPattern} {
		text = strings.TrimPrefix(text, prefix)
	}
	text = invalidPattern + fill(text, e.Args, nil)
	if e.Where.Column > 0 {
		text += fmt.Sprintf("\n at [line: %d, column: %d]", e.Where.Line, e.Where.Column)
	}
	return text
}
