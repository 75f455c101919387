package eventsapi_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	"github.com/aws/aws-sdk-go-v2/service/scheduler"
	"github.com/aws/aws-sdk-go-v2/service/scheduler/types"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/audit"
	"holdfast.internal/iam"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sigv4"
)

const (
	allowAll = `{"Effect":"Allow","Action":"*","Resource":"*"}`
)

func (c client) enforce() { c.apply(raftfsm.SetSetting{Name: "access", Value: "enforce"}) }

func allow(action, resource string) string {
	return fmt.Sprintf(`{"Effect":"Allow","Action":%q,"Resource":%q}`, action, resource)
}

func denial(action, resource string) string {
	return "AccessDeniedException: User: ... is not authorized to perform: " + action + " on resource: " + resource +
		" because no identity-based policy allows the " + action + " action"
}

func TestEachActionRequiresItsPermission(t *testing.T) {
	withClient(t, func(c client) {
		c.enforce()
		const rule, targets = `{"Name":"r","EventBusName":"b"`, `{"Rule":"r","EventBusName":"b"`
		mayDeliver := "," + allow("sqs:SendMessage", "*")
		for i, step := range []struct{ action, input, resource string }{
			{"CreateEventBus", `{"Name":"b"}`, "$bus/b"},
			{"DescribeEventBus", `{}`, "$bus/default"},
			{"UpdateEventBus", `{"Name":"b"}`, "$bus/b"},
			{"ListEventBuses", `{}`, "$bus/*"},
			{"PutRule", `{"Name":"r","EventPattern":$shop}`, "$rule/r"},
			{"PutRule", rule + `,"EventPattern":$shop}`, "$rule/b/r"},
			{"DescribeRule", rule + `}`, "$rule/b/r"},
			{"DisableRule", rule + `}`, "$rule/b/r"},
			{"EnableRule", rule + `}`, "$rule/b/r"},
			{"ListRules", `{"EventBusName":"b"}`, "$rule/*"},
			{"PutTargets", targets + `,"Targets":[{"Id":"t","Arn":"$queue/q"}]}`, "$rule/b/r"},
			{"ListTargetsByRule", targets + `}`, "$rule/b/r"},
			{"ListRuleNamesByTarget", `{"TargetArn":"$queue/q"}`, "$rule/*"},
			{"RemoveTargets", targets + `,"Ids":["t"]}`, "$rule/b/r"},
			{"TagResource", `{"ResourceARN":"$rule/b/r","Tags":[{"Key":"k","Value":""}]}`, "$rule/b/r"},
			{"ListTagsForResource", `{"ResourceARN":"$rule/default/r"}`, "$rule/r"},
			{"UntagResource", `{"ResourceARN":"$bus/b","TagKeys":["k"]}`, "$bus/b"},
			{"DeleteRule", rule + `}`, "$rule/b/r"},
			{"DeleteEventBus", `{"Name":"b"}`, "$bus/b"},
		} {
			action := "events:" + step.action
			c.as(ownAccount, fmt.Sprint("denied", i), allow(action, "$rule/other")+mayDeliver).reject(step.action, step.input, denial(action, step.resource))
			c.as(ownAccount, fmt.Sprint("allowed", i), allow(action, step.resource)+mayDeliver).do(step.action, step.input)
		}
	})
}

func TestTargetRequiresTheRightToSendThere(t *testing.T) {
	withClient(t, func(c client) {
		c.apply(raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1:1/"})
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		c.enforce()
		base := allow("events:PutTargets", "*") + "," + allow("sqs:SendMessage", "$queue/mine")
		for i, step := range []struct{ members, action, resource string }{
			{`"Arn":"$queue/q"`, "sqs:SendMessage", "$queue/q"},
			{`"Arn":"$queue/q","RoleArn":"role"`, "sqs:SendMessage", "$queue/q"},
			{`"Arn":"$queue/mine","DeadLetterConfig":{"Arn":"$queue/dead"}`, "sqs:SendMessage", "$queue/dead"},
			{`"Arn":"$topic/t"`, "sns:Publish", "$topic/t"},
			{`"Arn":"$bus/b"`, "events:PutEvents", "$bus/b"},
			{`"Arn":"$function/f"`, "lambda:InvokeFunction", "$function/f"},
		} {
			input := `{"Rule":"r","Targets":[{"Id":"a","Arn":"$queue/mine"},{"Id":"b",` + step.members + `}]}`
			c.as(ownAccount, fmt.Sprint("denied", i), base).reject("PutTargets", input, denial(step.action, step.resource))
			c.as(ownAccount, fmt.Sprint("allowed", i), base+","+allow(step.action, step.resource)).do("PutTargets", input)
		}
	})
}

func TestOtherAccountSeesOnlyItsOwnRulesAndCannotInvokeFunctions(t *testing.T) {
	withClient(t, func(c client) {
		c.apply(raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1:1/"})
		c.apply(iam.Update{Changes: []iam.Change{iam.CreateAccount{ID: otherAccount}}})
		c.do("CreateEventBus", `{"Name":"b"}`)
		c.do("PutRule", `{"Name":"own","EventPattern":$shop}`)
		other := c.as(otherAccount, "other", allowAll)
		const function = `{"Id":"t","Arn":"arn:aws:lambda:us-east-1:` + otherAccount + `:function:f"}`
		other.addRule("default", "r", function)
		c.enforce()
		if got := other.pages("ListEventBuses", "", "EventBuses") + " " + other.pages("ListRules", "", "Rules"); got != "default r" {
			c.t.Errorf("got %q", got)
		}

		const denied = "AccessDeniedException: While access is enforced, only the cluster's own account can have a function as a target, " +
			"unless the function was created in the target's account or is bound as ACCOUNT/NAME. Create the function first."
		other.reject("EnableRule", `{"Name":"r"}`, denied)
		other.reject("PutRule", `{"Name":"r","EventPattern":$shop}`, denied)
		other.reject("PutTargets", `{"Rule":"r","Targets":[`+function+`]}`, denied)
		other.do("PutRule", `{"Name":"r","EventPattern":$shop,"State":"DISABLED"}`)
		other.do("PutRule", `{"Name":"new","EventPattern":$shop}`)
		other.do("RemoveTargets", `{"Rule":"r","Ids":["t"]}`)
		other.do("EnableRule", `{"Name":"r"}`)
	})
}

func TestConditionKeysOfAPattern(t *testing.T) {
	withClient(t, func(c client) {
		c.enforce()
		user := c.as(ownAccount, "u", `
			{"Effect":"Allow","Action":"events:PutRule","Resource":"*",
				"Condition":{"ForAllValues:StringEquals":{"events:source":["shop","bank"]},"Null":{"events:source":"false"}}},
			{"Effect":"Deny","Action":"events:PutRule","Resource":"*","Condition":{"ForAnyValue:StringEquals":{"events:detail-type":"refund"}}}`)
		for pattern, allowed := range map[string]bool{
			`{"source":["shop","bank"],"detail-type":["placed"]}`: true,
			`{"source":["shop"],"$or":[{"a":[1]},{"b":[2]}]}`:     true,

			`{"source":["shop","hr"]}`:                                         false,
			`{"source":[{"prefix":"shop"}]}`:                                   false,
			`{"source":["shop",{"anything-but":"shop"}]}`:                      false,
			`{"detail":{"source":["shop"]}}`:                                   false,
			`{"$or":[{"source":["shop"]},{"a":[1]}]}`:                          false,
			`{"source":["shop"],"$or":[{"source":["hr"]},{"a":[1]}]}`:          false,
			`{"source":["shop"],"source":["hr"]}`:                              false,
			`{"source":["shop"],"detail-type":["placed","\u0072efund"]}`:       false,
			`{"source":["shop"],"$or":[{"detail-type":["refund"]},{"a":[1]}]}`: false,

			// Matching uses every member of a pattern, even if a later member has the same key.
			`{"source":["shop"],"$or":[{"source":["hr"]},{"a":[1]}],"$or":[{"b":[1]},{"c":[1]}]}`: false,
			`{"source":["shop"],"detail-type":["refund"],"detail-type":{"a":[{"exists":false}]}}`: false,
		} {
			if input := fmt.Sprintf(`{"Name":"r","EventPattern":%q}`, pattern); allowed {
				user.do("PutRule", input)
			} else {
				user.reject("PutRule", input, "AccessDeniedException: ...")
			}
		}
	})
}

func TestBusAsATargetHasTheConditionKeysOfPutEvents(t *testing.T) {
	withClient(t, func(c client) {
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		c.enforce()
		for i, tt := range []struct{ deny, want string }{
			{`"Bool":{"events:eventBusInvocation":"true"}`, "shop bank"},
			{`"Bool":{"events:eventBusInvocation":"false"}`, "rule"},
			{`"ForAnyValue:StringNotEquals":{"events:source":"shop"}`, "shop"},
			{`"StringEquals":{"events:source":"bank"}`, "rule shop"}, // PutTargets cannot know the sources of future events
			{`"StringEquals":{"events:detail-type":"placed"}`, "rule"},
		} {
			user := c.as(ownAccount, fmt.Sprint("u", i), allowAll+`,{"Effect":"Deny","Action":"events:PutEvents","Resource":"$bus/b","Condition":{`+tt.deny+`}}`)
			var allowed []string
			note := func(name string, err error) {
				if err == nil {
					allowed = append(allowed, name)
				} else if !strings.HasPrefix(describeError(err), "AccessDeniedException") {
					c.t.Fatal(err)
				}
			}
			_, err := user.call("PutTargets", `{"Rule":"r","Targets":[{"Id":"t","Arn":"$bus/b"}]}`)
			note("rule", err)
			for _, source := range []string{"shop", "bank"} {
				_, err := scheduler.NewFromConfig(user.config).CreateSchedule(c.t.Context(), &scheduler.CreateScheduleInput{
					Name: new(fmt.Sprint(source, i)), ScheduleExpression: new("at(2100-01-01T00:00:00)"),
					FlexibleTimeWindow: &types.FlexibleTimeWindow{Mode: types.FlexibleTimeWindowModeOff},
					Target: &types.Target{
						Arn: new(busPrefix + "b"), RoleArn: new("arn:aws:iam::" + ownAccount + ":role/r"),
						EventBridgeParameters: &types.EventBridgeParameters{Source: &source, DetailType: new("placed")},
					},
				})
				note(source, err)
			}
			if got := strings.Join(allowed, " "); got != tt.want {
				c.t.Errorf("deny %s: allowed %q, want %q", tt.deny, got, tt.want)
			}
		}
	})
}

func TestConditionKeysOfTagsAndTargets(t *testing.T) {
	withClient(t, func(c client) {
		c.enforce()
		const tagged = `,"Tags":[{"Key":"team","Value":"a"}]}`
		creator := c.as(ownAccount, "creator", allow("events:CreateEventBus", "*")+","+allow("events:PutRule", "*"))
		creator.reject("CreateEventBus", `{"Name":"b"`+tagged, denial("events:TagResource", "$bus/b"))
		creator.reject("PutRule", `{"Name":"r","EventPattern":$shop`+tagged, denial("events:TagResource", "$rule/r"))

		team := c.as(ownAccount, "team", allow("sqs:SendMessage", "*")+`,
			{"Effect":"Allow","Action":["events:PutRule","events:TagResource"],"Resource":"*","Condition":{"StringEquals":{"aws:RequestTag/team":"a"}}},
			{"Effect":"Allow","Action":["events:Describe*","events:UntagResource"],"Resource":"*","Condition":{"StringEquals":{"aws:ResourceTag/team":"a"}}},
			{"Effect":"Allow","Action":"events:PutTargets","Resource":"*","Condition":{"ForAllValues:ArnLike":{"events:TargetArn":"$queue/a-*"}}}`)
		team.reject("PutRule", `{"Name":"r","EventPattern":$shop}`, denial("events:PutRule", "$rule/r"))
		team.do("PutRule", `{"Name":"r","EventPattern":$shop`+tagged)
		team.do("PutTargets", `{"Rule":"r","Targets":[{"Id":"1","Arn":"$queue/a-1"}]}`)
		team.reject("PutTargets", `{"Rule":"r","Targets":[{"Id":"1","Arn":"$queue/a-1"},{"Id":"2","Arn":"$queue/b"}]}`, denial("events:PutTargets", "$rule/r"))
		for _, r := range [][3]string{{"DescribeRule", `{"Name":"r"}`, "$rule/r"}, {"DescribeEventBus", `{}`, "$bus/default"}} {
			team.do("TagResource", `{"ResourceARN":"`+r[2]+`"`+tagged)
			team.do(r[0], r[1])
			team.do("UntagResource", `{"ResourceARN":"`+r[2]+`","TagKeys":["team"]}`)
			team.reject(r[0], r[1], denial("events:"+r[0], r[2]))
		}
	})
}

// The requests are signed, and go over a socket to a complete node.
func TestAuditLog(t *testing.T) {
	c, key := client{t: t}, sigv4.Credentials{ID: "AKIAROOT", Secret: "secret-of-the-root-key"}
	b, err := testbroker.StartNode(func(config *cluster.Config) {
		config.Seed.Access, config.RequestTimeout = raftfsm.PoliciesEnforce, time.Minute
	})
	c.check(err)
	defer b.Close()
	var trail bytes.Buffer
	log := audit.New(&trail, audit.Config{})
	api, err := services.All().NewAPI(b.Node, httpapi.Config{RootKey: key, Audit: log})
	c.check(err)
	defer api.Abort()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	c.check(err)
	go api.Serve(port)
	c.sdk = eventbridge.New(eventbridge.Options{
		Region: "us-east-1", BaseEndpoint: new("http://" + port.Addr().String()),
		Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: key.ID, SecretAccessKey: key.Secret}, nil
		}),
	})

	steps := []struct{ action, input, want string }{
		{
			"CreateEventBus", `{"Name":"b","Tags":[{"Key":"k","Value":"v"}]}`,
			`{"name":"b","tags":{"k":"v"}} {"eventBusArn":"$bus/b"} [{$bus/b AWS::Events::EventBus}]`,
		},
		{
			"PutRule", `{"Name":"r","EventBusName":"b","EventPattern":$shop}`,
			`{"eventBusName":"b","eventPattern":"` + audit.Hidden + `","name":"r"} {"ruleArn":"$rule/b/r"} [{$rule/b/r AWS::Events::Rule}]`,
		},
		{
			"PutTargets", `{"Rule":"r","EventBusName":"b","Targets":[{"Id":"t","Arn":"$queue/q","Input":"\"private\"","DeadLetterConfig":{"Arn":"$queue/d"}}]}`,
			`{"eventBusName":"b","rule":"r","targets":{"t":{"arn":"$queue/q","deadLetterArn":"$queue/d"}}} null [{$rule/b/r AWS::Events::Rule}]`,
		},
		{"RemoveTargets", `{"Rule":"r","Ids":["t"]}`, `{"ids":["t"],"rule":"r"} null [{$rule/r AWS::Events::Rule}] ResourceNotFoundException`},
		{"UntagResource", `{"ResourceARN":"$bus/b","TagKeys":["k"]}`, `{"resourceARN":"$bus/b","tagKeys":["k"]} null [{$bus/b AWS::Events::EventBus}]`},
	}
	for _, step := range steps {
		c.call(step.action, step.input)
	}
	c.check(log.Close(t.Context()))
	records := json.NewDecoder(&trail)
	for _, step := range steps {
		var e struct {
			EventSource, EventName, ErrorCode   string
			RequestParameters, ResponseElements json.RawMessage
			Resources                           []struct{ ARN, Type string }
		}
		c.check(records.Decode(&e))
		got := strings.TrimSpace(fmt.Sprintf("%s %s %s %s %v %s", e.EventSource, e.EventName, e.RequestParameters, e.ResponseElements, e.Resources, e.ErrorCode))
		if want := "events.amazonaws.com " + step.action + " " + abbreviations.Replace(step.want); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
