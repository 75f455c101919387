package cli

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
)

func TestQueueRedriveLeadsToTopicRedrive(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	do := func(code int, line string) string {
		return command(t, code, strings.Fields(line+" --admin "+s.Admin)...)
	}
	do(0, "queue create dead")
	do(0, "topic create t")
	arn := strings.TrimSpace(do(0, "topic subscribe t --dead-letter-queue dead --endpoint "+testQueueARN("missing")))
	do(0, "topic publish t m")
	hint := "holdfast topic redrive " + arn
	wantMentioned(t, do(cmdutil.ExitNo, "doctor"), hint)
	wantMentioned(t, do(cmdutil.ExitNo, "queue redrive dead"), "not the dead-letter queue of another queue", hint)

	do(0, "queue create q --dead-letter-queue dead") // a queue and a subscription now share the dead-letter queue
	wantMentioned(t, do(cmdutil.ExitNo, "queue redrive dead"), "1 skipped", "1 message remains", hint)
	wantMentioned(t, do(cmdutil.ExitNo, "queue redrive dead --message-id "+anyID.FindString(do(0, "queue peek dead"))), hint)

	do(0, "queue create missing")
	wantMentioned(t, do(0, "topic redrive "+arn), "1 moved")
	do(0, "queue receive missing --wait 20")
}

func TestPartialRedriveSaysHowManyRemain(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	dead := createQueue(t, s, "dead", nil)
	createQueue(t, s, "q", deadLettersTo("dead", 5))
	for range 20 {
		send(t, s, dead, "m")
	}
	wantMentioned(t, command(t, 0, "queue", "redrive", "dead", "--to", "q", "--limit", "12", "--admin", s.Admin), "8 messages remain in queue dead")
}
