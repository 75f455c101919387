package services_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/httpapi"
	"holdfast.internal/internal/testutil/admintest"
	flowmap "holdfast.internal/internal/trouble/flow"
	"holdfast.internal/raftfsm"
)

// expectArrows checks the arrows of the flow map that a caller gets.
func expectArrows(n *admintest.Node, query string, want ...string) {
	n.T.Helper()
	var m flowmap.Map
	time.Sleep(time.Second)
	n.Decode("GET /flow?fresh=true"+query, &m)
	var got []string
	for _, a := range m.Arrows {
		text := string(a.From.Type) + " " + a.From.Name + " > " + string(a.To.Type) + " " + a.To.Name + " " + a.Problem
		if a.DeadLetters {
			text += "(dead letters)"
		}
		got = append(got, strings.TrimSpace(text))
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		n.T.Errorf("got the arrows\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestFlowMapShowsEveryServiceToThoseWhoMaySeeIt(t *testing.T) {
	runDenyNode(t, "access enforced", raftfsm.StateVersion, func(n *denyNode) {
		n.Must(nil, n.rule(eventbridge.PutRuleInput{EventPattern: new(`{"source":["shop"]}`)}, guardedTopic, absentQueue))
		n.Must(nil, n.schedule(guardedQueue, spareQueue))
		n.Must(nil, n.createMapping(guardedFunction))
		n.putAlarm(`"Threshold":1,"AlarmActions":["` + guardedTopic + `"]`)
		n.Must(n.SNS.Subscribe(n.T.Context(), &awssns.SubscribeInput{TopicArn: new(guardedTopic), Protocol: new("lambda"), Endpoint: new(guardedFunction + ":own")}))
		ofRule := []string{"bus default > rule default/source", "rule default/source > topic guarded", "rule default/source > queue absent missing(dead letters)"}
		ofSchedule := []string{"schedule default/source > queue guarded", "schedule default/source > queue spare (dead letters)"}
		ofQueue := []string{"queue guarded > function guarded"}
		ofTopic := []string{"alarm a > topic guarded", "topic guarded > queue sink", "topic guarded > function guarded"}
		expectArrows(n.Node, "", slices.Concat(ofRule, ofSchedule, ofQueue, ofTopic)...)
		expectArrows(n.Node, "&type=queue&account="+account+"&name=guarded", ofSchedule[0], ofQueue[0])

		const read = `{"Effect":"Allow","Action":"holdfast:Read","Resource":"*"}`
		denied := n.User("denied", read, `{"Effect":"Deny","Action":"holdfast:Read","Resource":"`+guardedTopic+`"}`)
		expectArrows(denied, "", slices.Concat(ofRule[:1], ofRule[2:], ofSchedule, ofQueue)...)
		denied.Expect("GET /flow?type=topic&account="+account+"&name=guarded", "^403 ")

		narrow := n.User("narrow", `{"Effect":"Allow","Action":"holdfast:Read","Resource":"`+guardedQueue+`"}`)
		narrow.Expect("GET /flow", "^403 ")
		expectArrows(narrow, "&type=queue&account="+account+"&name=guarded")

		n.Expect(`POST /accounts {"id":"222222222222"}`, "^200 ")
		stranger := n.UserOf("222222222222", "stranger", read)
		stranger.Expect("GET /flow", `^200 .*"boxes":\[\],"arrows":\[\],"omitted":0`)
		stranger.Expect("GET /flow?type=function&account="+account+"&name=guarded", "^403 ")

		n.set("lambda", "")
		expectArrows(denied, "&type=queue&account="+account+"&name=guarded", ofSchedule[0], ofQueue[0]+" missing")
		expectArrows(narrow, "&type=queue&account="+account+"&name=guarded")
	})
	runDenyNode(t, "alarms watch rules and functions", raftfsm.StateVersion, func(n *denyNode) {
		n.Must(nil, n.rule(eventbridge.PutRuleInput{EventPattern: new(`{"source":["shop"]}`)}, guardedTopic, absentQueue))
		for _, tt := range [][4]string{{"AWS/Events", "RuleName", "source", "default/source"}, {"AWS/Lambda", "FunctionName", "guarded", "guarded"}} {
			n.cloudWatch("PutMetricAlarm", `{`+alarmMembers+`"Threshold":1,"Statistic":"Sum","Period":60,"MetricName":"Invocations",
				"Namespace":"`+tt[0]+`","Dimensions":[{"Name":"`+tt[1]+`","Value":"`+tt[2]+`"}]}`)
			time.Sleep(time.Second)
			n.Expect("GET /flow?fresh=true", `"watches":\[\{"from":\{[^}]*"name":"`+tt[3]+`"\},"to":\{[^}]*"name":"a"\}\}\]`)
		}
	})
	runDenyNode(t, "an unused default bus exists", raftfsm.StateVersion, func(n *denyNode) {
		const other = "222222222222"
		n.Expect(`POST /accounts {"id":"`+other+`"}`, "^200 ")
		client, bus, rule := eventbridge.NewFromConfig(n.SDKConfig(httpapi.Principal{Account: other})), new("shop"), new("r")
		forward := eventtypes.Target{Id: rule, Arn: new("arn:aws:events:us-east-1:" + other + ":event-bus/default"), RoleArn: new("arn:aws:iam::" + other + ":role/unused")}
		n.Must(client.CreateEventBus(n.T.Context(), &eventbridge.CreateEventBusInput{Name: bus}))
		n.Must(client.PutRule(n.T.Context(), &eventbridge.PutRuleInput{EventBusName: bus, Name: rule, EventPattern: new(`{"source":["shop"]}`)}))
		n.Must(client.PutTargets(n.T.Context(), &eventbridge.PutTargetsInput{EventBusName: bus, Rule: rule, Targets: []eventtypes.Target{forward}}))
		expectArrows(n.Node, "&account="+other, "bus shop > rule shop/r", "rule shop/r > bus default")
	})
}
