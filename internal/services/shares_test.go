package services_test

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/internal/testutil/testenv"
)

// tinyMemory limits definitions to 0.75 MiB and unfinished fan-outs to 0.5 MiB. The actual heap size is ignored.
func tinyMemory(c *cluster.Config) { c.Memory, c.Buffers = 2<<20, func() int64 { return 1 << 40 } }

func runTinyNode(t *testing.T, test func(n *admintest.Node, large, small *tenant)) {
	admintest.RunOf(t, services.All(), tinyMemory, func(n *admintest.Node) {
		test(n, newTenant(n.T, n.Broker, largeAccount), newTenant(n.T, n.Broker, smallAccount))
	})
}

func (c *tenant) expectError(err error, pattern string) {
	c.t.Helper()
	if err == nil || !regexp.MustCompile(pattern).MatchString(err.Error()) {
		c.t.Errorf("got %v, want a match of %s", err, pattern)
	}
}

func (c *tenant) putInput(rule string, size int) error {
	return c.events("PutTargets", object{"Rule": rule, "Targets": []object{{"Id": "t", "Arn": c.arn("sqs", "sink"), "Input": jsonText(strings.Repeat("i", size))}}})
}

func (c *tenant) addLargeRule() error {
	name := c.next()
	if err := c.putRule("default", name, shopPattern); err != nil {
		return err
	}
	return c.putInput(name, 8000)
}

func (c *tenant) fillWithRules() {
	c.t.Helper()
	if !untilRejected(c, 200, c.addLargeRule) {
		c.t.Fatal("rules are never throttled")
	}
}

func (c *tenant) updateSchedule(name, expression string, size int) error {
	return errorOf(c.rest(http.MethodPut, "/schedules/"+name, object{
		"ScheduleExpression": expression, "FlexibleTimeWindow": object{"Mode": "OFF"}, "ActionAfterCompletion": "DELETE",
		"Target": object{"Arn": c.arn("sqs", "sink"), "RoleArn": c.role(), "Input": strings.Repeat("i", size)},
	}))
}

const (
	definitionsFillMemory = `The account's definitions .* too much of the node's memory\. Delete`
	farFuture             = "at(2099-01-01T00:00:00)"
)

func TestOnlyWhatGrowsDefinitionsIsThrottledAndTheErrorSaysWhy(t *testing.T) {
	runTinyNode(t, func(_ *admintest.Node, c, _ *tenant) {
		subscription, err := c.subscribe(c.createTopic("t"), "sink", "FilterPolicy", `{"a":["1","2","3"]}`)
		c.must(err)
		setFilter := func(policy string) error {
			return errorOf(c.sns("SetSubscriptionAttributes", "SubscriptionArn", subscription, "AttributeName", "FilterPolicy", "AttributeValue", policy))
		}
		c.must(c.createSchedule("s", "rate(1 day)", "input"))
		c.must(c.putRule("default", "r", `{"source":["a","b"]}`))
		c.must(c.putInput("r", 100))
		c.fillWithRules()

		c.expectError(c.sqs("CreateQueue", object{"QueueName": "q"}), `403 .*RequestThrottled.*`+definitionsFillMemory)
		c.expectError(c.createSchedule("new", farFuture, "input"), `429 ThrottlingException.*`+definitionsFillMemory)
		c.expectError(c.putRule("default", "new", shopPattern), `400 .*ThrottlingException.*`+definitionsFillMemory)
		c.expectError(c.putRule("default", "r", `{"source":["a","b","c"]}`), definitionsFillMemory)
		c.expectError(c.putInput("r", 200), definitionsFillMemory)
		c.expectError(c.updateSchedule("s", farFuture, 5), definitionsFillMemory)
		c.expectError(setFilter(`{"a":["1","2","3","4"]}`), `400 (?s:.*)Throttl(?s:.*)definitions`)

		c.must(c.putInput("r", 100))
		c.must(c.updateSchedule("s", "rate(1 day)", 10_000)) // a schedule's input does not count as memory
		c.must(c.putRule("default", "r", `{"source":["a"]}`))
		c.must(setFilter(`{"a":["1"]}`))
		c.must(c.putInput("r", 1))
	})
}

func TestScheduleCanShrinkWhileInputsFillTheDisk(t *testing.T) {
	runSmallNode(t, func(n *smallNode) {
		c := newTenant(n.T, n.Broker, largeAccount)
		c.must(c.createSchedule("s", farFuture, strings.Repeat("i", 100_000)))
		if !untilRejected(c, 200, func() error { return c.createSchedule(c.next(), farFuture, strings.Repeat("i", largestBody)) }) {
			n.T.Fatal("schedules are never throttled")
		}
		c.expectError(c.updateSchedule("s", farFuture, 100_001), "The account's definitions .* node's disk")
		c.must(c.updateSchedule("s", farFuture, 100_000))
		c.must(c.updateSchedule("s", farFuture, 1))
	})
}

func TestEveryMemberNamesTheAccountsDefinitions(t *testing.T) {
	members := startCluster(t, services.All(), tinyMemory)
	putRule := func(m *member, name string) error {
		key := events.RuleKey{Bus: events.BusKey{Account: account, Name: events.DefaultBus}, Name: name}
		config := events.RuleConfig{Pattern: jsonText(object{"source": []string{strings.Repeat("s", 4000)}}), State: events.Enabled}
		outcome, err := m.node.Do(t.Context(), events.PutRule{RuleKey: key, Config: config})
		testenv.Must(t, outcome.Err)
		return err
	}
	for i, m := range members { // two of the three members are followers
		var err error
		for j := 0; err == nil && j < 1000; j++ {
			err = putRule(m, fmt.Sprint(i, "-", j))
		}
		if e, ok := errors.AsType[usage.ShareError](err); !ok || e.Class != usage.Definitions || !errors.Is(err, cluster.ErrOverloaded) {
			t.Errorf("n%d: got %v, want ErrOverloaded for the account's definitions", i+1, err)
		}
	}
}

func TestFindingOfASmallerAccountSaysThatOthersHoldMost(t *testing.T) {
	runTinyNode(t, func(n *admintest.Node, large, small *tenant) {
		for range 5 {
			small.must(small.addLargeRule())
		}
		large.fillWithRules()
		const totals = `Those of all accounts take 0\.7\d MiB`
		n.Expect("GET /trouble?fresh=true&only=trouble&account="+smallAccount, "definitions-fill-memory", `take 0\.[01]\d MiB of the node's memory, mainly its rules \(5\)`,
			totals+`, so other accounts hold most\. From a total of 0\.75 MiB, each account with more than 0\.04 MiB`, `Delete more than 0\.0\d MiB`, "!"+largeAccount)
		n.Expect("GET /trouble?only=trouble&account="+largeAccount, totals, "!other accounts")
	})
}

// addRules gives a bus rules with five targets each, all for the queue "sink".
func (c *tenant) addRules(bus string, rules int) {
	for i := range rules {
		c.must(c.putRule(bus, fmt.Sprint("r", i), shopPattern))
		c.putTargets(bus, fmt.Sprint("r", i), c.arn("sqs", "sink"), "$.source")
	}
}

func TestWaitingEventsHaveFindings(t *testing.T) {
	runTinyNode(t, func(n *admintest.Node, c, _ *tenant) {
		c.must(c.update(iam.SetStorageQuotas{ID: c.account, Quotas: iam.StorageQuotas{QueueMessages: 10}}))
		c.addRules("default", 60)
		c.must(c.putEvents("default", slices.Repeat([]string{jsonText(object{"x": strings.Repeat("x", 90_000)})}, 10)...))
		time.Sleep(10 * time.Second)
		const findings = "GET /trouble?fresh=true&only=trouble&account=" + largeAccount
		n.Expect(findings, `"fan-out-waiting"[^}]*"bus"`, `targets: 7\. The oldest waits for a target of rule \d+/default/r\d+: the queue \\"sink\\"`,
			"fan-outs-fill-memory", `mainly its unfinished events \(7\)`)
		c.expectError(c.putEvents("default", "{}"), "ThrottlingException.*unfinished publishes and events take too much of the node's memory")

		c.must(c.update(iam.SetStorageQuotas{ID: c.account}))
		time.Sleep(5 * time.Second)
		n.Expect(findings, "!fan-out")
	})
}

func TestFullTargetQueueIsNamedInTheTermsOfEventBridge(t *testing.T) {
	runTinyNode(t, func(_ *admintest.Node, c, _ *tenant) {
		c.must(c.update(iam.SetStorageQuotas{ID: c.account, Quotas: iam.StorageQuotas{QueueMessages: 1}}))
		c.must(c.addLargeRule())
		c.must(c.putEvents("default", "{}"))
		c.expectError(c.putEvents("default", "{}"), "LimitExceededException.*The target queue "+largeAccount+"/sink .* the events were not accepted")
	})
}

func TestDiscardedDeliveriesNameTheRuleOfADeletedBus(t *testing.T) {
	runTinyNode(t, func(n *admintest.Node, c, _ *tenant) {
		c.must(c.update(iam.SetStorageQuotas{ID: c.account, Quotas: iam.StorageQuotas{QueueMessages: 10}}))
		c.must(c.events("CreateEventBus", object{"Name": "b"}))
		c.addRules("b", 60)
		c.must(c.putEvents("b", slices.Repeat([]string{"{}"}, 10)...))
		time.Sleep(5 * time.Second)
		for i := range 60 {
			c.must(c.events("RemoveTargets", object{"EventBusName": "b", "Rule": fmt.Sprint("r", i), "Ids": []string{"0", "1", "2", "3", "4"}}))
			c.must(c.events("DeleteRule", object{"EventBusName": "b", "Name": fmt.Sprint("r", i)}))
		}
		const findings, rule = "GET /trouble?fresh=true&only=trouble&prefix=b", `The last such target belonged to rule \d+/b/r59\.`
		time.Sleep(5 * time.Second)
		n.Expect(findings, "deliveries-discarded", rule, "bus rules", "!arn:")
		c.must(c.events("DeleteEventBus", object{"Name": "b"}))
		time.Sleep(time.Second)
		n.Expect(findings, "deliveries-discarded", rule, "!bus rules")
	})
}

func TestPoliciesCountAsDefinitions(t *testing.T) {
	policyWith := func(action, resource string, values int) string {
		return `{"Statement":[{"Effect":"Allow","Principal":"*","Action":"` + action + `","Resource":"` + resource + `",` +
			`"Condition":{"StringLike":{"aws:userid":[` + strings.Repeat(`"1*",`, values) + `"2*"]}}}]}`
	}
	for kind, create := range map[string]func(c *tenant, name string) (setPolicy func(values int) error){
		"queue": func(c *tenant, name string) func(int) error {
			c.must(c.sqs("CreateQueue", object{"QueueName": name}))
			return func(values int) error {
				return c.sqs("SetQueueAttributes", object{"QueueUrl": name, "Attributes": object{"Policy": policyWith("sqs:SendMessage", "*", values)}})
			}
		},
		"topic": func(c *tenant, name string) func(int) error {
			topic := c.createTopic(name)
			return func(values int) error {
				return errorOf(c.sns("SetTopicAttributes", "TopicArn", topic, "AttributeName", "Policy", "AttributeValue", policyWith("sns:Publish", topic, values)))
			}
		},
	} {
		t.Run(kind, func(t *testing.T) {
			runTinyNode(t, func(_ *admintest.Node, large, small *tenant) {
				var setters []func(int) error
				for range 20 {
					setters = append(setters, create(large, large.next()))
				}
				if !slices.ContainsFunc(setters, func(set func(int) error) bool { return set(1000) != nil }) {
					large.t.Fatal("twenty policies of 60 KB fit into 0.75 MiB")
				}
				large.expectError(setters[0](1001), "definitions")
				large.must(setters[0](1000))
				small.must(create(small, "small")(10))
			})
		})
	}
}
