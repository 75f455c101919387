package cli

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
)

// An invalid queue name is a usage error, which is reported before any node is contacted.
func TestNoName(t *testing.T) {
	for _, args := range [][]string{
		{"queue", "show", ""}, {"queue", "peek", "a/b"}, {"queue", "purge", ""}, {"queue", "tail", ".."}, {"queue", "redrive", ""},
	} {
		want := `invalid queue name "` + args[2] + `"`
		if got := command(t, cmdutil.ExitUsage, append(args, "--admin", "127.0.0.1:1")...); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %s", args, got, want)
		}
	}
	command(t, cmdutil.ExitUsage, "topic", "subscriptions", "", "--admin", "127.0.0.1:1")
}

func TestURLOrARNForName(t *testing.T) {
	for _, name := range []string{"http://127.0.0.1:4566/000000000000/dead", "arn:aws:sqs:us-east-1:000000000000:dead"} {
		if got := command(t, cmdutil.ExitUsage, "queue", "peek", name, "--admin", "127.0.0.1:1"); !strings.Contains(got, "instead of the ARN or URL") {
			t.Errorf("%s: got %q, want to be told which part is the name", name, got)
		}
	}
}

func TestAPIPortForAdminPort(t *testing.T) {
	t.Parallel()
	const want = "this is the API port"
	s := serve(t, t.TempDir())
	for _, line := range []string{"status", "queue list", "queue peek dead", "member list"} {
		if got := command(t, cmdutil.ExitNo, append(strings.Fields(line), "--admin", s.API)...); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
