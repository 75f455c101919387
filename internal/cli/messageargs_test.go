package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func isMessageCommand(command *kong.Node) bool {
	return slices.Contains([]string{"queue", "topic", "bus", "schedule"}, command.Parent.Name)
}

// A variable left in a shell would change which messages a later command reads, sends or deletes.
// Only the variables of release 0ed1598 remain, for compatibility.
func TestNewMessageFlagsHaveNoEnvironmentVariable(t *testing.T) {
	const shared = "admin json stale account master-key-file" // allowed everywhere, as they do not select messages
	released := map[string]string{
		"queue list": "prefix", "queue peek": "state limit after", "queue trace": "data",
		"queue find":    "contains attribute group message-id state limit after",
		"queue redrive": "to rate limit message-id stop-on-return cancel",
		"topic list":    "prefix", "topic archives": "prefix", "topic jobs": "state limit after",
		"topic match": "attribute per-protocol group deduplication-id",
		"topic retry": "subscription", "topic resume": "all", "topic redrive": "rate former cancel",
	}
	parser, _ := newTestParser(t)
	for _, command := range slices.DeleteFunc(parser.Model.Leaves(false), func(c *kong.Node) bool { return !isMessageCommand(c) }) {
		for _, flag := range command.Flags {
			want := slices.Contains(strings.Fields(shared+" "+released[command.Path()]), flag.Name)
			if got := len(flag.Envs) > 0; got != want {
				t.Errorf("%s --%s: got variables %v, want one: %v", command.Path(), flag.Name, flag.Envs, want)
			}
		}
	}
}
