package cli

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
)

func TestSubscribeAQueueUnderAccessEnforce(t *testing.T) {
	serveGuarded(t)
	do := func(code int, line string) string { return command(t, code, strings.Fields(line)...) }
	do(0, "user add ann --policy AdministratorAccess")
	do(0, "user add bob")
	ann, bob := do(0, "key add ann"), do(0, "key add bob")
	do(0, "settings set access enforce")
	setVariables(t, ann)
	for _, line := range []string{"queue create q", "queue create dead", "topic create a", "topic create b"} {
		do(0, line)
	}
	do(cmdutil.ExitNo, "topic subscribe misspelled --queue q")
	wantMentioned(t, do(0, "topic subscribe a --queue q --dead-letter-queue dead"), "policy of queue q", "policy of queue dead")
	do(0, "topic subscribe b --queue q")
	if got := do(0, "topic subscribe b --queue q") + do(0, "queue show q"); strings.Contains(got, "Updated") || strings.Contains(got, "misspelled") {
		t.Errorf("got a needless policy change:\n%s", got)
	}
	do(0, "topic publish a first")
	do(0, "topic publish b second")
	wantMentioned(t, do(0, "queue receive q --limit 10"), "first", "second")
	wantMentioned(t, do(0, "doctor --only trouble"), "0 critical")
	do(cmdutil.ExitNo, "queue send q m --account 111111111111") // must not fall back to the user's own queue of that name

	setVariables(t, bob)
	for _, line := range []string{"queue create x", "queue send q m", "queue receive q", "topic publish a m", "topic subscribe a --queue q"} {
		wantMentioned(t, do(cmdutil.ExitNo, line), "not authorized")
	}
}

// Unless policies are enforced, a queue without a policy accepts messages from every topic in its account.
func TestSubscribeLocksOutNoOtherTopic(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	q := p.queue("q", nil)
	p.cli(0, "topic create first")
	p.cli(0, "topic subscribe first --queue q")
	publish := p.topicInto("second", "q")
	publish()
	p.wantMessages(q, 1)

	foreign := strings.TrimSpace(p.cli(0, "topic create foreign --account 111111111111"))
	p.cli(0, "topic set", foreign,
		`Policy={"Statement":[{"Effect":"Allow","Principal":{"AWS":"000000000000"},"Action":"SNS:Subscribe","Resource":"`+foreign+`"}]}`)
	p.cli(0, "topic subscribe --queue q --account 000000000000", foreign)
	publish()
	p.cli(0, "topic publish first m")
	p.cli(0, "topic publish", foreign, "m")
	p.wantMessages(q, 3)
}

func TestAllowTopicLocksOutNoOtherTopic(t *testing.T) {
	t.Parallel()
	p := newPatient(t)
	q := p.queue("q", nil)
	publish := p.topicInto("first", "q")
	p.contains(p.cli(0, "queue set q --allow-topic second")+p.cli(0, "queue show q"), ":second")
	publish()
	p.wantMessages(q, 1)
}
