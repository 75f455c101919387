package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"

	"holdfast.internal/internal/cli/cmdutil"
)

// do runs a command line. --admin precedes the operands, which may follow "--".
func (b *eventBroker) do(exit int, line string) string {
	b.t.Helper()
	words := strings.Fields(line)
	return command(b.t, exit, append([]string{words[0], words[1], "--admin", b.Admin}, words[2:]...)...)
}

// suggested returns the arguments of the command that doctor suggests and that starts with prefix.
func (b *eventBroker) suggested(prefix string) string {
	b.t.Helper()
	findings := b.await("holdfast "+prefix, "doctor", "queues", "--fail-on", "critical")
	if strings.Contains(findings, "@") {
		b.t.Errorf("got the name of an internal topic in %s", findings)
	}
	return regexp.MustCompile(`(?m)holdfast (` + prefix + `.*?)(\. |$)`).FindStringSubmatch(findings)[1]
}

func TestBusCommandsManageATargetByName(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.putRule("-ship", `{"source":["shop"]}`, shipFunction, nil)
	b.putRule("-ship-later", `{"source":["other"]}`, shipFunction, nil)
	checkSaid(t, b.do(0, "bus pause -- default -ship"), "holdfast bus resume")
	b.putEvent()
	b.putEvent()
	b.await("pending deliveries: 2", "bus", "rules", "default")
	listed := b.do(0, "bus deliveries --limit 1 -- default -ship first")
	number := regexp.MustCompile(`paused +(\d+)\nmore: --after`).FindStringSubmatch(listed)
	if number == nil {
		t.Fatalf("got %s, want one numbered delivery and a cursor", listed)
	}
	checkSaid(t, b.do(0, "bus retry --delivery "+number[1]+" -- default -ship"), "immediate retry")
	checkSaid(t, b.do(0, "bus drop --delivery "+number[1]+" -- default -ship"), "dropped")
	b.works.Store(true)
	checkSaid(t, b.do(0, b.suggested("bus resume")), "resumed")
	b.await(`"delivered":1`, "bus", "list", "--json")
	checkSaid(t, b.do(0, "bus deliveries -- default -ship"), "no pending deliveries")
}

func TestBusRedriveFindsTheNamedTarget(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.putRule("orders", `{"source":["shop"]}`, ordersQueue, nil)
	b.putEvent()
	b.await(`"dead_lettered":1`, "bus", "list", "--json")
	b.run(0, "queue", "create", "orders")
	redrive := b.suggested("bus redrive")
	b.must(eventbridge.NewFromConfig(b.sdk).PutTargets(t.Context(), &eventbridge.PutTargetsInput{
		Rule: new("orders"), Targets: []eventtypes.Target{{Id: new("audit"), Arn: new(shipFunction)}},
	}))
	checkSaid(t, b.do(cmdutil.ExitUsage, "bus redrive default orders"), "several targets", "audit", "first")
	checkSaid(t, b.do(cmdutil.ExitUsage, "bus redrive default orders first --rate 0"), "--rate 0")
	checkSaid(t, b.do(cmdutil.ExitNo, "bus redrive default orders typo"), `no target "typo"`, "first")
	checkSaid(t, b.do(cmdutil.ExitNo, "bus redrive default order first"), `rule "order" does not exist`)
	checkSaid(t, b.do(cmdutil.ExitNo, "bus redrive typo orders first"), `bus "typo" does not exist`)
	checkSaid(t, b.do(cmdutil.ExitNo, "queue redrive dead"), "holdfast bus redrive")
	checkSaid(t, b.do(0, redrive), "1 moved")
	checkSaid(t, b.do(0, "queue peek orders"), "shop")
}

func TestScheduleCommandsManageATargetByName(t *testing.T) {
	t.Parallel()
	b := serveEvents(t)
	b.schedule("once", "2000", ordersQueue)
	b.await("dead-lettered", "schedule", "list")
	b.run(0, "queue", "create", "orders")
	checkSaid(t, b.do(cmdutil.ExitNo, "schedule redrive onc"), `schedule "onc" does not exist`)
	checkSaid(t, b.do(cmdutil.ExitNo, "schedule redrive once --group typo"), `group "typo" does not exist`)
	checkSaid(t, b.do(0, b.suggested("schedule redrive")), "1 moved")

	b.schedule("later", "2100", shipFunction)
	checkSaid(t, b.do(0, "schedule deliveries later"), "no pending deliveries")
	checkSaid(t, b.do(cmdutil.ExitNo, "schedule pause later"), "no pending deliveries and no dead letters")

	b.schedule("call", "2000", shipFunction)
	b.await("cannot ship", "schedule", "deliveries", "call")
	checkSaid(t, b.do(0, "schedule pause call"), "holdfast schedule resume")
	b.do(0, "schedule retry call")
	b.works.Store(true)
	b.do(0, b.suggested("schedule resume"))
	b.await("no pending deliveries", "schedule", "deliveries", "call")
}
