package services_test

import (
	"testing"
	"time"

	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"

	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/raftfsm"
)

// ruleWithMaxAge points a rule at the function "guarded".
func (n *denyNode) ruleWithMaxAge(seconds int32, deadLetters *eventtypes.DeadLetterConfig) {
	n.client().putRuleOn("default", "r", eventtypes.Target{
		Arn: new(guardedFunction), DeadLetterConfig: deadLetters, RetryPolicy: &eventtypes.RetryPolicy{MaximumEventAgeInSeconds: &seconds},
	})
}

func TestWaitingEventReachesTheFailureDestinationsWhenItExpires(t *testing.T) {
	viaRule := func(seconds int32) func(*denyNode) {
		return func(n *denyNode) {
			n.ruleWithMaxAge(seconds, nil)
			n.client().putEvent("{}")
		}
	}
	viaTopic := func(n *denyNode) {
		n.Must(nil, n.subscribeFunction(guardedFunction))
		n.publish()
	}
	for name, c := range map[string]struct {
		reserved, functionAge *int
		send                  func(*denyNode)
	}{
		"held target, function's age":         {new(0), new(60), viaRule(300)},
		"held target, target's age":           {new(0), nil, viaRule(60)},
		"denied target, target's age":         {nil, new(300), viaRule(60)},
		"denied subscription, function's age": {nil, new(60), viaTopic},
	} {
		runDenyNode(t, name, raftfsm.StateVersion, func(n *denyNode) {
			n.commit(failureRole())
			n.putGuarded(func(f *function.Function) {
				f.RoleARN, f.ReservedConcurrency, f.DeadLetterARN = "arn:aws:iam::"+account+":role/exec", c.reserved, spareQueue
				f.EventInvoke = &function.EventInvoke{OnFailure: guardedQueue, MaxAgeSeconds: c.functionAge}
			})
			c.send(n)
			time.Sleep(58 * time.Second)
			n.expectAccounted(0, 1, 0)
			n.expectCalls(0)
			n.expectAccounted(0, 0, 0)
			n.expectMessages(spareQueue, 1)
			expectParts(n.T, *n.client().wantOne("guarded").Body, `"condition":"EventAgeExceeded","approximateInvokeCount":0}`)
		})
	}
}

func TestExpiredEventNamesWhyItWaited(t *testing.T) {
	for cause, reserved := range map[string]*int{"invoking the function was denied": nil, "reserved concurrency was zero": new(0)} {
		runDenyNode(t, cause, raftfsm.StateVersion, func(n *denyNode) {
			n.putGuarded(func(f *function.Function) { f.ReservedConcurrency = reserved })
			n.ruleWithMaxAge(60, nil)
			n.client().putEvent("{}")
			time.Sleep(time.Minute + settleTime)
			n.expectReported(cause)
		})
	}
}
