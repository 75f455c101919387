package workcmd

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"holdfast.internal/work"
)

const (
	attributePrefix  = "SQS_ATTR_"
	maxAttributeSize = 8 << 10
)

// environment returns the inherited variables followed by the message's variables, which take precedence. It also
// returns the names of omitted message attributes: those that are binary, too large, contain a NUL, or map to the same
// variable name as another attribute.
func environment(inherited []string, m *work.Message) (env, omitted []string) {
	env = slices.DeleteFunc(slices.Clone(inherited), func(v string) bool { return strings.HasPrefix(v, attributePrefix) })
	lastAttempt := ""
	if m.LastAttempt {
		lastAttempt = "1"
	}
	source := m.SystemAttributes["DeadLetterQueueSourceArn"]
	env = append(env,
		"SQS_MESSAGE_ID="+m.ID,
		"SQS_IDEMPOTENCY_KEY="+m.Key,
		"SQS_RECEIVE_COUNT="+strconv.Itoa(m.ReceiveCount),
		"SQS_LAST_ATTEMPT="+lastAttempt,
		"SQS_SENT_MS="+m.SystemAttributes["SentTimestamp"],
		"SQS_GROUP_ID="+m.GroupID,
		"SQS_SOURCE_QUEUE="+source[strings.LastIndex(source, ":")+1:],
	)

	uses := map[string]int{}
	for name := range m.Attributes {
		uses[attributeVariable(name)]++
	}
	for _, name := range slices.Sorted(maps.Keys(m.Attributes)) {
		variable, value := attributeVariable(name), m.Attributes[name].StringValue
		if value == nil || !fitsVariable(*value) || uses[variable] > 1 {
			omitted = append(omitted, name)
			continue
		}
		env = append(env, variable+"="+*value)
	}
	return env, omitted
}

func fitsVariable(value string) bool {
	return len(value) <= maxAttributeSize && !strings.Contains(value, "\x00")
}

func attributeVariable(name string) string {
	return attributePrefix + strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' {
			return r
		}
		return '_'
	}, strings.ToUpper(name))
}
