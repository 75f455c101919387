package cli

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
)

func TestSwitchToEnforce(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	enforce := func(code int, flags ...string) string {
		t.Helper()
		return command(t, code, append([]string{"settings", "set", "access", "enforce", "--admin", s.Admin}, flags...)...)
	}
	createQueue(t, s, "bare", nil)
	createQueue(t, s, "dead", nil)
	createQueue(t, s, "guarded", map[string]string{
		"Policy": `{"Statement":[{"Effect":"Allow","Principal":{"Service":"sns.amazonaws.com"},"Action":"sqs:SendMessage","Resource":"*"}]}`,
	})
	snsCall(t, s, "CreateTopic", "Name", "orders")
	snsCall(t, s, "Subscribe", "TopicArn", testTopicARN, "Protocol", "sqs", "Endpoint", testQueueARN("bare"))
	snsCall(t, s, "Subscribe", "TopicArn", testTopicARN, "Protocol", "sqs", "Endpoint", testQueueARN("guarded"),
		"Attributes.entry.1.key", "RedrivePolicy", "Attributes.entry.1.value", `{"deadLetterTargetArn":"`+testQueueARN("dead")+`"}`)
	checkSaid(t, enforce(cmdutil.ExitNo, "--dry-run"), "no root key and no user")
	checkSaid(t, enforce(cmdutil.ExitNo, "--json"), "no root key and no user")
	s.stop()

	s = serve(t, s.data, rootKeyArgs(t, "root", testRootSecret)...)
	said := enforce(0, "--dry-run")
	checkSaid(t, said, " to 000000000000/bare\n", " to 000000000000/dead (dead letters)\n", "key:\n  000000000000\n", "unsigned:\n  000000000000/guarded\n")
	if got := strings.Count(said, testTopicARN); got != 2 {
		t.Errorf("got %d deliveries, want 2: %s", got, said)
	}
	s.listAs("any", "any", "")

	checkSaid(t, enforce(0), "/bare\n", "access is enforce")
	s.listAs("any", "any", "InvalidClientTokenId")
	s.listAs("root", testRootSecret, "")
	checkSaid(t, enforce(0), "already")

	command(t, cmdutil.ExitUsage, "settings", "set", "access", "open", "--admin", s.Admin, "--dry-run")
	command(t, 0, "settings", "set", "access", "open", "--admin", s.Admin)
	s.listAs("any", "any", "")
}
