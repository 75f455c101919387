package services_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"

	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
)

func TestOnlyListedAWSSourcesCanBeRelayed(t *testing.T) {
	runDenyNode(t, "PutEvents", raftfsm.StateVersion, func(n *denyNode) {
		expect := func(want string) {
			n.T.Helper()
			var in eventbridge.PutEventsInput
			for _, source := range []string{"aws.s3", "aws.s3x", "aws.events", "aws.partner/example.com/a", "aws.s3,aws.partner/example.com/a"} {
				in.Entries = append(in.Entries, eventtypes.PutEventsRequestEntry{Source: &source, DetailType: new("Object Created"), Detail: new("{}")})
			}
			out, err := n.Events.PutEvents(n.T.Context(), &in)
			n.Must(nil, err)
			var accepted []string
			for i, e := range out.Entries {
				if code := aws.ToString(e.ErrorCode); code != "NotAuthorizedForSourceException" {
					accepted = append(accepted, *in.Entries[i].Source+code)
				}
			}
			if got := strings.Join(accepted, " "); got != want {
				n.T.Errorf("got the sources %q accepted, want %q", got, want)
			}
		}
		n.Must(nil, n.rule(eventbridge.PutRuleInput{EventPattern: new(`{"source":["aws.s3"]}`)}, spareQueue, ""))
		expect("")
		n.expectReported("rule-never-matches.*relayed-sources")
		n.set("relayed-sources", "aws.s3,aws.partner/example.com/a")
		expect("aws.s3 aws.partner/example.com/a")
		n.expectReported("!rule-never-matches")
		if got := n.takeEvents(); len(got) != 1 || !strings.Contains(got[0], `"source":"aws.s3"`) {
			n.T.Errorf("got %q, want the relayed event", got)
		}
		n.set("relayed-sources", "")
		expect("")
	})
}

func TestTraceHeadersReachFunctionsFromStateVersion6(t *testing.T) {
	const trace = "Root=1-5759e988-bd862e3fe1be46a994272793;Sampled=1"
	for version, want := range map[uint32]string{5: "", 6: trace} {
		runDenyNode(t, fmt.Sprint("version ", version), version, func(n *denyNode) {
			n.Must(nil, n.subscribeFunction(guardedFunction))
			for _, target := range []string{guardedFunction, guardedTopic} {
				n.Must(nil, n.patternRule(target, ""))
				entry := eventtypes.PutEventsRequestEntry{Source: new("shop"), DetailType: new("order"), Detail: new("{}"), TraceHeader: new(trace)}
				n.Must(n.Events.PutEvents(n.T.Context(), &eventbridge.PutEventsInput{Entries: []eventtypes.PutEventsRequestEntry{entry}}))
				time.Sleep(settleTime)
				if got := n.lastTrace.Swap(nil); got == nil || *got != want {
					n.T.Errorf("%s: got the trace header %q (called: %v), want %q", target, aws.ToString(got), got != nil, want)
				}
			}
		})
	}
}

func TestFunctionOfATargetCanBeConfiguredLater(t *testing.T) {
	const function = "arn:aws:lambda:us-east-1:" + account + ":function:later"
	for name, put := range map[string]func(*denyNode, string, string) error{"schedule": (*denyNode).schedule, "rule": (*denyNode).scheduledRule} {
		runDenyNode(t, name, raftfsm.StateVersion, func(n *denyNode) {
			denied := n.user("denied", admintest.Statement("Deny", "lambda:InvokeFunction", function))
			if err := put(denied, function+":alias", ""); err == nil || !strings.Contains(err.Error(), "explicit deny") {
				n.T.Errorf("got %v, want an explicit deny", err)
			}
			n.Must(nil, put(n, function, ""))
			n.expectReported("target-gone.*Bind it to a URL")
			n.set("lambda", "later=http://127.0.0.1/later")
			aMinute(n)
			n.expectReported("!target-gone")
			if time.Sleep(settleTime); n.calls.Load() == 0 {
				n.T.Error("the function was not called")
			}
		})
	}
}
