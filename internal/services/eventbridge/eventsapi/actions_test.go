package eventsapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/raftfsm"
)

const noFailures = `{"FailedEntryCount":0,"FailedEntries":[]}`

func TestBusLifecycle(t *testing.T) {
	withClient(t, func(c client) {
		const (
			named    = `"Name":"b","Arn":"$bus/b"`
			kept     = `"Description":"d","DeadLetterConfig":{"Arn":"$queue/dead"},"LogConfig":{"IncludeDetail":"FULL","Level":"INFO"}`
			settings = kept + `,"KmsKeyIdentifier":"alias/key"`
			standard = `{"Name":"default","Arn":"$bus/default"}`
		)
		c.expect("DescribeEventBus", `{}`, standard)
		c.expect("CreateEventBus", `{"Name":"b",`+settings+`}`, `{"EventBusArn":"$bus/b",`+settings+`}`)
		created := time.Now()
		c.expect("DescribeEventBus", `{"Name":"$bus/b"}`, `{`+named+`,`+settings+`}`)
		c.expect("ListEventBuses", `{}`, `{"EventBuses":[{`+named+`,"Description":"d"},`+standard+`]}`)

		time.Sleep(time.Second)
		c.expect("UpdateEventBus", `{"Name":"b"}`, `{`+named+`,`+kept+`}`)
		c.expect("UpdateEventBus", `{"Name":"b","Description":"","DeadLetterConfig":{},"LogConfig":{}}`, `{`+named+`}`)
		b, err := c.sdk.DescribeEventBus(c.t.Context(), &eventbridge.DescribeEventBusInput{Name: new("b")})
		if c.check(err); !b.CreationTime.Equal(created) || !b.LastModifiedTime.Equal(time.Now()) {
			c.t.Errorf("got created %v, modified %v; want %v, and a second later", b.CreationTime, b.LastModifiedTime, created)
		}

		c.do("DeleteEventBus", `{"Name":"b"}`)
		c.do("DeleteEventBus", `{"Name":"b"}`)
		c.expect("UpdateEventBus", `{"Description":"d"}`, `{"Name":"default","Arn":"$bus/default","Description":"d"}`)
		c.expect("ListEventBuses", `{}`, `{"EventBuses":[{"Name":"default","Arn":"$bus/default","Description":"d"}]}`)
	})
}

func TestRuleLifecycle(t *testing.T) {
	withClient(t, func(c client) {
		const (
			key      = `"Name":"r","EventBusName":"b"`
			optional = `,"Description":"d","RoleArn":"role","State":"DISABLED"`
			rule     = key + `,"Arn":"$rule/b/r","EventPattern":$shop`
			creator  = `,"CreatedBy":"` + ownAccount + `"`
		)
		c.do("CreateEventBus", `{"Name":"b"}`)
		c.expect("PutRule", `{"Name":"r","EventBusName":"$bus/b","EventPattern":$shop`+optional+`}`, `{"RuleArn":"$rule/b/r"}`)
		c.expect("PutRule", `{"Name":"r","ScheduleExpression":"cron(0 20 * * ? *)"}`, `{"RuleArn":"$rule/r"}`)
		c.expect("DescribeRule", `{`+key+`}`, `{`+rule+optional+creator+`}`)
		c.expect("ListRules", `{"EventBusName":"b"}`, `{"Rules":[{`+rule+optional+`}]}`)

		c.do("PutRule", `{`+key+`,"EventPattern":$shop}`)
		c.expect("DescribeRule", `{`+key+`}`, `{`+rule+creator+`,"State":"ENABLED"}`)
		c.do("DisableRule", `{`+key+`}`)
		c.expect("DescribeRule", `{`+key+`}`, `{`+rule+creator+`,"State":"DISABLED"}`)
		c.do("EnableRule", `{`+key+`}`)
		c.expect("DescribeRule", `{`+key+`}`, `{`+rule+creator+`,"State":"ENABLED"}`)

		c.do("DeleteRule", `{`+key+`,"Force":true}`)
		c.do("DeleteRule", `{`+key+`}`)
		c.expect("ListRules", `{"EventBusName":"b"}`, `{"Rules":[]}`)
		c.expect("ListRules", `{}`, `{"Rules":[{"Name":"r","Arn":"$rule/r","EventBusName":"default","ScheduleExpression":"cron(0 20 * * ? *)","State":"ENABLED"}]}`)
	})
}

func TestTargetsAreListedAsTheyWereGiven(t *testing.T) {
	withClient(t, func(c client) {
		c.apply(raftfsm.SetSetting{Name: "lambda", Value: "f=http://127.0.0.1:1/"})
		targets := `[
			{"Id":"a","Arn":"$queue/q.fifo","SqsParameters":{"MessageGroupId":"g"},"Input":"{\"n\": 1}"},
			{"Id":"b","Arn":"$topic/t","InputPath":"$.detail","RetryPolicy":{"MaximumRetryAttempts":0}},
			{"Id":"c","Arn":"$function/f","DeadLetterConfig":{"Arn":"$queue/dead"},"RetryPolicy":{"MaximumEventAgeInSeconds":60}},
			{"Id":"d","Arn":"$bus/b","RoleArn":"role"},
			{"Id":"e","Arn":"$queue/q","InputTransformer":{"InputPathsMap":{"s":"$.source","i":"$.id"},"InputTemplate":"\"<s> <i>\""}}]`
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		c.expect("ListTargetsByRule", `{"Rule":"r"}`, `{"Targets":[]}`)
		c.expect("PutTargets", `{"Rule":"r","Targets":`+targets+`}`, noFailures)
		c.do("PutRule", `{"Name":"r","ScheduleExpression":"rate(1 day)"}`)
		c.expect("ListTargetsByRule", `{"Rule":"r"}`, `{"Targets":`+targets+`}`)
		c.expect("ListRuleNamesByTarget", `{"TargetArn":"$topic/t"}`, `{"RuleNames":["r"]}`)

		c.do("PutTargets", `{"Rule":"r","Targets":[{"Id":"c","Arn":"$queue/q"}]}`)
		c.expect("RemoveTargets", `{"Rule":"r","Ids":["a","b","d","e","unknown"]}`, noFailures)
		c.expect("ListTargetsByRule", `{"Rule":"r"}`, `{"Targets":[{"Id":"c","Arn":"$queue/q"}]}`)
		c.expect("ListRuleNamesByTarget", `{"TargetArn":"$topic/t"}`, `{"RuleNames":[]}`)
	})
}

// pages follows the pagination of a list action, and returns the names with "|" between pages, as in "a b|c".
func (c client) pages(action, members, list string) string {
	c.t.Helper()
	var pages []string
	for token := ""; ; {
		output := c.do(action, `{`+members+token+`}`)
		var names []string
		for _, item := range output[list].([]any) {
			if structure, ok := item.(map[string]any); ok {
				if item = structure["Name"]; item == nil {
					item = structure["Id"]
				}
			}
			names = append(names, item.(string))
		}
		if pages = append(pages, strings.Join(names, " ")); output["NextToken"] == nil {
			return strings.Join(pages, "|")
		}
		token = fmt.Sprintf(`,"NextToken":%q`, output["NextToken"])
	}
}

func TestPagination(t *testing.T) {
	withClient(t, func(c client) {
		for _, name := range []string{"e", "d2", "d", "d1", "a"} {
			c.do("CreateEventBus", `{"Name":"`+name+`"}`)
			c.do("PutRule", `{"Name":"`+name+`","EventPattern":$shop}`)
			c.do("PutTargets", `{"Rule":"e","Targets":[{"Id":"`+name+`","Arn":"$queue/q"}]}`)
		}
		c.do("PutRule", `{"Name":"d3","EventBusName":"e","EventPattern":$shop}`)
		c.do("PutTargets", `{"Rule":"d","Targets":[{"Id":"t","Arn":"$queue/q"}]}`)
		c.do("PutTargets", `{"Rule":"d1","Targets":[{"Id":"t","Arn":"$queue/other"}]}`)
		for _, list := range []struct{ action, members, name, want string }{
			{"ListEventBuses", `"Limit":2`, "EventBuses", "a d|d1 d2|default e"},
			{"ListEventBuses", `"Limit":3,"NamePrefix":"d"`, "EventBuses", "d d1 d2|default"},
			{"ListEventBuses", `"NamePrefix":"z"`, "EventBuses", ""},
			{"ListRules", `"Limit":2`, "Rules", "a d|d1 d2|e"},
			{"ListRules", `"Limit":1,"NamePrefix":"d"`, "Rules", "d|d1|d2"},
			{"ListRuleNamesByTarget", `"Limit":1,"TargetArn":"$queue/q"`, "RuleNames", "d|e"},
			{"ListTargetsByRule", `"Limit":3,"Rule":"e"`, "Targets", "a d d1|d2 e"},
			{"ListTargetsByRule", `"Limit":5,"Rule":"e"`, "Targets", "a d d1 d2 e"},
		} {
			if got := c.pages(list.action, list.members, list.name); got != list.want {
				c.t.Errorf("%s %s: got %q, want %q", list.action, list.members, got, list.want)
			}
		}

		token := fmt.Sprintf(`{"NextToken":%q,"Limit":1}`, c.do("ListRules", `{"Limit":1}`)["NextToken"])
		c.reject("ListEventBuses", token, "InvalidToken: The NextToken is not valid.")
		c.do("DeleteRule", `{"Name":"a"}`)
		if got := c.do("ListRules", token)["Rules"].([]any)[0].(map[string]any)["Name"]; got != "d" {
			c.t.Errorf("got %v after a deleted rule, want d", got)
		}
	})
}

func TestTags(t *testing.T) {
	withClient(t, func(c client) {
		const first = `"Tags":[{"Key":"a","Value":"1"},{"Key":"b","Value":"2"}]`
		c.do("CreateEventBus", `{"Name":"b",`+first+`}`)
		c.do("PutRule", `{"Name":"r","EventPattern":$shop,`+first+`}`)
		c.do("PutRule", `{"Name":"r","EventBusName":"b","EventPattern":$shop,`+first+`}`)
		c.do("PutRule", `{"Name":"r","EventPattern":$shop,"Tags":[{"Key":"ignored","Value":""}]}`)
		c.do("TagResource", `{"ResourceARN":"$bus/default",`+first+`}`)
		for _, arn := range []string{"$bus/b", "$bus/default", "$rule/r", "$rule/b/r"} {
			resource := `{"ResourceARN":"` + arn + `"`
			c.expect("ListTagsForResource", resource+`}`, `{`+first+`}`)
			c.do("TagResource", resource+`,"Tags":[{"Key":"c","Value":""},{"Key":"b","Value":"new"}]}`)
			c.do("UntagResource", resource+`,"TagKeys":["a","unknown"]}`)
			c.expect("ListTagsForResource", resource+`}`, `{"Tags":[{"Key":"b","Value":"new"},{"Key":"c"}]}`)
		}

		c.do("DeleteRule", `{"Name":"r"}`)
		c.do("PutRule", `{"Name":"r","EventPattern":$shop}`)
		c.expect("ListTagsForResource", `{"ResourceARN":"$rule/r"}`, `{"Tags":[]}`)
	})
}

func (c client) createQueue(name string) {
	_, err := c.broker.SQS.CreateQueue(c.t.Context(), &sqs.CreateQueueInput{QueueName: &name})
	c.check(err)
}

func (c client) addRule(bus, name, targets string) {
	c.t.Helper()
	c.do("PutRule", `{"Name":"`+name+`","EventBusName":"`+bus+`","EventPattern":$shop}`)
	c.do("PutTargets", `{"Rule":"`+name+`","EventBusName":"`+bus+`","Targets":[`+targets+`]}`)
}

func (c client) putEvent(bus string) {
	c.t.Helper()
	c.do("PutEvents", `{"Entries":[{"EventBusName":"`+bus+`","Source":"shop","DetailType":"placed","Detail":"{}"}]}`)
}

// expectBodies receives a queue's messages, and checks that the sorted bodies have the prefixes in want.
func (c client) expectBodies(queue string, want ...string) {
	c.t.Helper()
	out, err := c.broker.SQS.ReceiveMessage(c.t.Context(), &sqs.ReceiveMessageInput{QueueUrl: &queue, MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
	c.check(err)
	var got []string
	for _, m := range out.Messages {
		got = append(got, *m.Body)
	}
	if slices.Sort(got); !slices.EqualFunc(got, want, strings.HasPrefix) {
		c.t.Errorf("queue %s: got %q, want %q", queue, got, want)
	}
}

const wholeEvent = `{"version":"0",`

func TestEachMatchingRuleDeliversAndATopicOfTheSameNameIsUnaffected(t *testing.T) {
	withClient(t, func(c client) {
		ctx, topics := c.t.Context(), c.broker.SNS
		c.createQueue("q")
		c.createQueue("subscriber")
		topic, err := topics.CreateTopic(ctx, &sns.CreateTopicInput{Name: new("orders")})
		c.check(err)
		_, err = topics.Subscribe(ctx, &sns.SubscribeInput{
			TopicArn: topic.TopicArn, Protocol: new("sqs"), Endpoint: new(abbreviations.Replace("$queue/subscriber")),
			Attributes: map[string]string{"RawMessageDelivery": "true"},
		})
		c.check(err)
		c.do("CreateEventBus", `{"Name":"orders"}`)
		c.addRule("orders", "first", `{"Id":"t","Arn":"$queue/q"}`)
		c.addRule("orders", "second", `{"Id":"t","Arn":"$queue/q"}`)

		c.putEvent("orders")
		_, err = topics.Publish(ctx, &sns.PublishInput{TopicArn: topic.TopicArn, Message: new(`{"source":"shop"}`)})
		c.check(err)
		c.expectBodies("q", wholeEvent, wholeEvent)
		c.expectBodies("subscriber", `{"source":"shop"}`)

		listed, err := topics.ListTopics(ctx, &sns.ListTopicsInput{})
		c.check(err)
		subscriptions, err := topics.ListSubscriptions(ctx, &sns.ListSubscriptionsInput{})
		if c.check(err); len(listed.Topics) != 1 || len(subscriptions.Subscriptions) != 1 {
			c.t.Errorf("got %d topics and %d subscriptions, want one of each", len(listed.Topics), len(subscriptions.Subscriptions))
		}
		_, err = topics.DeleteTopic(ctx, &sns.DeleteTopicInput{TopicArn: topic.TopicArn})
		c.check(err)
		c.putEvent("orders")
		c.expectBodies("q", wholeEvent, wholeEvent)
	})
}

func TestChangesApplyToTheNextEvent(t *testing.T) {
	withClient(t, func(c client) {
		c.createQueue("q")
		c.addRule("default", "r", `{"Id":"t","Arn":"$queue/q"}`)
		for _, step := range []struct {
			action, input string
			want          []string
		}{
			{"DisableRule", `{"Name":"r"}`, nil},
			{"EnableRule", `{"Name":"r"}`, []string{wholeEvent}},
			{"PutRule", `{"Name":"r","EventPattern":"{\"source\":[\"bank\"]}"}`, nil},
			{"PutRule", `{"Name":"r","ScheduleExpression":"rate(1 day)"}`, nil},
			{"PutRule", `{"Name":"r","EventPattern":$shop,"State":"ENABLED_WITH_ALL_CLOUDTRAIL_MANAGEMENT_EVENTS"}`, []string{wholeEvent}},
			{"PutTargets", `{"Rule":"r","Targets":[{"Id":"t","Arn":"$queue/q","Input":"1"},{"Id":"u","Arn":"$queue/q","Input":"2"}]}`, []string{"1", "2"}},
			{"RemoveTargets", `{"Rule":"r","Ids":["t"]}`, []string{"2"}},
		} {
			c.do(step.action, step.input)
			c.putEvent("default")
			c.expectBodies("q", step.want...)
		}
	})
}

func TestScheduledRuleFiresOnANode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNode()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		c := client{t: t, broker: b, sdk: b.Events}
		c.createQueue("q")
		c.do("PutRule", `{"Name":"r","ScheduleExpression":"rate(1 minute)"}`)
		time.Sleep(10 * time.Second)
		c.do("PutTargets", `{"Rule":"r","Targets":[{"Id":"t","Arn":"$queue/q","InputPath":"$.resources"}]}`)
		c.expectBodies("q", abbreviations.Replace(`["$rule/r"]`))
	})
}

func TestBusesThatTargetEachOtherForwardAnEventOnce(t *testing.T) {
	withClient(t, func(c client) {
		for _, pair := range [][2]string{{"a", "b"}, {"b", "a"}} {
			c.createQueue(pair[0])
			c.do("CreateEventBus", `{"Name":"`+pair[0]+`"}`)
			c.addRule(pair[0], "r", `{"Id":"bus","Arn":"$bus/`+pair[1]+`"},{"Id":"queue","Arn":"$queue/`+pair[0]+`"}`)
		}
		c.putEvent("a")
		time.Sleep(time.Minute)
		c.expectBodies("a", wholeEvent)
		c.expectBodies("b", wholeEvent)
		c.broker.Machine.View(func(v raftfsm.View) {
			for bus, want := range map[string]events.RuleCounters{"a": {Invocations: 2}, "b": {Invocations: 2, FailedInvocations: 1}} {
				rules := slices.Collect(events.Rules(v, events.RuleKey{Bus: events.BusKey{Account: ownAccount, Name: bus}}))
				if rules[0].Counters != want {
					c.t.Errorf("bus %s: got %+v, want %+v", bus, rules[0].Counters, want)
				}
			}
		})
	})
}
