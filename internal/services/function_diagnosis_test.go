package services_test

import (
	"testing"
	"time"

	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
)

func TestTopicRoutesSayWhyAFunctionIsNotInvoked(t *testing.T) {
	runDenyNode(t, "permission for another source", raftfsm.StateVersion, func(n *denyNode) {
		const topic, why = "/topics/" + account + "/source", `"[^"]*does not allow sns.amazonaws.com for this source; it allows that service only for other requests`
		put := putThrowingFunction(0, "", function.EventInvoke{})
		put.Policy = `{"Statement":{"Sid":"s","Effect":"Allow","Action":"lambda:InvokeFunction","Resource":"` + throwingFunction +
			`","Principal":{"Service":"sns.amazonaws.com"},"Condition":{"ArnLike":{"AWS:SourceArn":"` + guardedTopic + `"}}}}`
		n.subscribeThrowing(sourceTopic, "")
		n.commit(failureRole())
		n.commit(put)
		n.publishToSource()
		n.Expect("POST "+topic+`/match {"message":"m"}`, `"outcome":"held","reason":`+why)
		n.Expect("GET "+topic+"/subscriptions", `"problem":`+why)
		n.Expect("GET /jobs", `"problem":`+why)
		n.defineThrowing("", function.EventInvoke{})
		n.Expect("POST "+topic+`/match {"message":"m"}`, `"outcome":"delivered"`)
		n.Expect("GET "+topic+"/subscriptions", "!problem")
	})
}

func TestFunctionShowsItsLastFailedInvocation(t *testing.T) {
	const route = "GET /functions/" + account + "/throws"
	for source, invoke := range map[string]func(*denyNode){
		sourceTopic: func(n *denyNode) { n.publishToSource() },
		"arn:aws:events:us-east-1:" + account + ":rule/source": func(n *denyNode) {
			n.Must(nil, n.patternRule(throwingFunction, ""))
			n.putEvent()
		},
	} {
		runDenyNode(t, source, raftfsm.StateVersion, func(n *denyNode) {
			n.subscribeThrowing(sourceTopic, "")
			n.defineThrowing("", function.EventInvoke{MaxRetries: new(0)})
			n.Expect(route, "^200 ", "!last_failure")
			invoke(n)
			time.Sleep(settleTime)
			n.Expect(route, "out of stock", `"last_failure_source":"`+source)
			n.set("lambda", "throws=http://127.0.0.1/throws,guarded=http://127.0.0.1/guarded")
			n.Expect("GET /functions/"+account+"/guarded", "^200 ", "!last_failure")
			n.Expect("GET /flow", `"name":"throws","note":"failed recently"`)
			n.User("viewer", admintest.Statement("Allow", "holdfast:Read", "*")).Expect(route, "details require", "!out of stock")
			n.User("narrow", admintest.Statement("Allow", "holdfast:Read", throwingFunction)).Expect(route, "^200 ", "!last_failure")
		})
	}
}

func TestMistypedRoleGetsAdvice(t *testing.T) {
	for name, write := range map[string]func(*denyNode, string, string) error{"rule": (*denyNode).patternRule, "schedule": (*denyNode).schedule} {
		runDenyNode(t, name, raftfsm.StateVersion, func(n *denyNode) {
			expect := func(pattern string) {
				n.T.Helper()
				time.Sleep(time.Millisecond) // otherwise the previous health check's result would be reused
				n.Expect("GET /trouble?fresh=true&only=advice", "^200 ", pattern)
			}
			n.Must(nil, write(n, guardedQueue, ""))
			expect("!placeholder-role") // the account has no roles
			n.updateIAM(createSender)
			expect("placeholder-role.*" + placeholderRole)
			n.set("access", "open")
			expect("!placeholder-role")
			n.set("access", "enforce")
			for _, role := range []string{"holdfast-console", "holdfast-resources", "sender"} {
				n.Must(nil, write(n.withRole("arn:aws:iam::"+account+":role/"+role), guardedQueue, ""))
				expect("!placeholder-role")
			}
		})
	}
}

func TestDeniedInvocationSuggestsTheRoleAtFault(t *testing.T) {
	runDenyNode(t, "schedule", raftfsm.StateVersion, func(n *denyNode) {
		n.updateIAM(createSender)
		n.Must(nil, n.withRole(senderRole).schedule(guardedFunction, ""))
		n.expectReported(`holdfast role show [^"]* sender"`, "!function show")
	})
}
