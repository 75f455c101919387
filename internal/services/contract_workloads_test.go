package services_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/services"
)

// workload holds the requests with which the capacity contract tests exercise a service. Only a service without a state
// machine may have the zero value.
type workload struct {
	definitions definitions
	flow        *flow
	otherFlows  map[string]*flow // by name
	// costliest makes the requests that cause the most work and memory within the limits.
	costliest func(c *tenant)
	// slowestMatch sends a message that is matched many times in the slowest way; each delivery to "sink" proves that
	// the whole message was read. It returns the size of the message.
	slowestMatch func(c *tenant) (size int)
	// small makes the small requests of an ordinary account.
	small func(c *tenant)
	// exemption explains why the service needs no flow, costliest or slowestMatch. If empty, all are required.
	exemption string
}

// definitions describes a kind of resource that an account stores until it deletes it.
type definitions struct {
	kind   string                                           // name of this kind of resource in findings
	create func(c *tenant, name string, largest bool) error // if largest, as large as the limits allow
	remove func(c *tenant, name string) error
}

// flow describes traffic that is delivered to queues whose names begin with "sink", or to a Lambda function.
type flow struct {
	setUp func(c *tenant)
	// submit makes one request with at most size bytes of bodies, and returns how many deliveries it causes.
	submit func(c *tenant, size int) (deliveries int, err error)
	// change updates or deletes a definition, and returns how many pending deliveries that cancels.
	change func(c *tenant) (withdrawn int)
	// pending is the usage ledger's kind for pending work. Each item stands for at most width deliveries.
	pending string
	width   int
	isLight bool // the requests have no large bodies, so 300 of them cannot fill a small node
}

// workloads has an entry for each service, and entries named SERVICE/KIND for its other kinds of definitions.
func workloads() map[string]workload {
	return map[string]workload{
		"sqs": queueWorkload(), "sns": topicWorkload(), "iam": identityWorkload(), "lambda": mappingWorkload(),
		"cloudwatch": alarmWorkload(), "events": busWorkload(), "scheduler": scheduleWorkload(), "logs": logGroupWorkload(),
		"iam/roles": roleWorkload(), "lambda/functions": functionWorkload(),
	}
}

// forEachWorkload runs test for each service with a state machine, and fails if its workload is incomplete.
func forEachWorkload(t *testing.T, test func(*testing.T, workload)) {
	for _, s := range services.All() {
		if s.State == nil {
			continue
		}
		names := []string{nameOf(s)}
		for _, name := range slices.Sorted(maps.Keys(workloads())) {
			if strings.HasPrefix(name, nameOf(s)+"/") {
				names = append(names, name)
			}
		}
		for _, name := range names {
			t.Run(name, func(t *testing.T) {
				w := workloads()[name]
				if w.definitions.create == nil || w.small == nil || w.exemption == "" && (w.flow == nil || w.costliest == nil || w.slowestMatch == nil) {
					t.Fatal("workloads has no complete entry for the service")
				}
				test(t, w)
			})
		}
	}
}

const (
	shopPattern  = `{"source":["shop"]}`
	otherPattern = `{"source":["other"]}`
	tenWays      = `{"$or":[{"x":[1]},{"x":[1]},{"x":[1]},{"x":[1]},{"x":[1]},{"x":[1]},{"x":[1]},{"x":[1]},{"x":[1]},{"x":[1]}]}`
	// largestPattern is short, but expands to the maximum number of $or combinations.
	largestPattern = `{"p":` + tenWays + `,"q":` + tenWays + `,"r":` + tenWays + `,"a":[1],"b":[1],"c":[1],"d":[1],"e":[1]}`
)

// Only the body's last value matches the pattern. The others differ only in their last character.
var (
	caseFoldingPattern = `{"a":[{"equals-ignore-case":"` + strings.Repeat("É", 3000) + `1"}]}`
	caseFoldingBody    = `{"a":[` + strings.Repeat(`"`+strings.Repeat("é", 3000)+`0",`, 40) + `"` + strings.Repeat("é", 3000) + `1"]}`
)

// largestTags yields the most and longest tags that a resource can have.
func largestTags(yield func(key, value string) bool) {
	for i := 0; i < 50 && yield(fmt.Sprintf("%0128d", i), strings.Repeat("v", 256)); i++ {
	}
}

// longArray returns a JSON object of about size bytes, with as many array elements as fit.
func longArray(size int) string { return `{"k":1,"a":[` + strings.Repeat("0,", size/2) + `0]}` }

func queueWorkload() workload {
	return workload{
		exemption: "a command touches at most ten messages, and matches nothing",
		definitions: definitions{
			kind: "queues",
			create: func(c *tenant, name string, largest bool) error {
				tags, attributes := object{}, object{}
				if largest {
					for key, value := range largestTags {
						tags[key] = value
					}
					attributes["Policy"] = `{"Statement":[{"Effect":"Allow","Principal":"*","Action":"sqs:SendMessage","Resource":"*",` +
						`"Condition":{"StringEquals":{"aws:SourceArn":"` + strings.Repeat("s", 8000) + `"}}}]}`
				}
				return c.sqs("CreateQueue", object{"QueueName": name, "tags": tags, "Attributes": attributes})
			},
			remove: func(c *tenant, name string) error { return c.sqs("DeleteQueue", object{"QueueUrl": name}) },
		},
		flow: &flow{
			setUp:  func(*tenant) {},
			submit: func(c *tenant, size int) (int, error) { return c.sendBatch("sink", size/10) },
			change: func(c *tenant) int {
				c.must(c.sqs("SetQueueAttributes", object{"QueueUrl": "sink", "Attributes": object{"DelaySeconds": fmt.Sprint(c.random.IntN(3))}}))
				return 0
			},
		},
		small: func(c *tenant) {
			c.createQueue(c.next())
			c.must(c.send())
		},
	}
}

func topicWorkload() workload {
	const queues = 150 // fanning out a batch to this many queues takes more than one log entry
	subscribe := func(c *tenant, queue string) {
		arn, err := c.subscribe(c.arn("sns", "flow"), queue)
		c.must(err)
		c.names[queue] = arn
	}
	return workload{
		definitions: definitions{kind: "subscriptions", create: createFilteredTopic, remove: func(c *tenant, name string) error {
			return errorOf(c.sns("DeleteTopic", "TopicArn", c.arn("sns", name)))
		}},
		flow: &flow{
			pending: "unfinished publishes", width: queues,
			setUp: func(c *tenant) {
				c.createTopic("flow")
				for i := range queues {
					c.createQueue(fmt.Sprint("sink", i))
					subscribe(c, fmt.Sprint("sink", i))
				}
			},
			submit: func(c *tenant, size int) (int, error) {
				parameters := []string{"TopicArn", c.arn("sns", "flow")}
				for i := range 10 {
					entry := fmt.Sprintf("PublishBatchRequestEntries.member.%d.", i+1)
					parameters = append(parameters, entry+"Id", fmt.Sprint(i), entry+"Message", c.text(size/10))
				}
				return 10 * queues, errorOf(c.sns("PublishBatch", parameters...))
			},
			change: func(c *tenant) int {
				queue := fmt.Sprint("sink", c.random.IntN(queues))
				c.must(errorOf(c.sns("Unsubscribe", "SubscriptionArn", c.names[queue])))
				subscribe(c, queue)
				return 0
			},
		},
		costliest: func(c *tenant) {
			for range 10 {
				topic := c.createTopic(c.next())
				for i := range 4 {
					c.must(errorOf(c.subscribe(topic, fmt.Sprint("q", i), "FilterPolicyScope", "MessageBody", "FilterPolicy", `{"a":[1]}`)))
				}
				c.must(errorOf(c.sns("Publish", "TopicArn", topic, "Message", longArray(255_000))))
			}
		},
		slowestMatch: func(c *tenant) int {
			topic := c.createTopic("topic")
			for i := range 200 {
				c.createQueue(fmt.Sprint("sink", i))
				c.must(errorOf(c.subscribe(topic, fmt.Sprint("sink", i), "FilterPolicyScope", "MessageBody", "FilterPolicy", caseFoldingPattern)))
			}
			c.must(errorOf(c.sns("Publish", "TopicArn", topic, "Message", caseFoldingBody)))
			return len(caseFoldingBody)
		},
		small: func(c *tenant) {
			topic := c.createTopic(c.next())
			c.must(errorOf(c.subscribe(topic, "sink")))
			c.must(errorOf(c.sns("Publish", "TopicArn", topic, "Message", "m")))
		},
	}
}

func createFilteredTopic(c *tenant, name string, largest bool) error {
	filter := `{"kind":["order"]}`
	if largest {
		var values []string
		for i := range 150 {
			values = append(values, fmt.Sprintf("%01700d", i))
		}
		filter = jsonText(object{"kind": values})
	}
	if _, err := c.sns("CreateTopic", "Name", name); err != nil {
		return err
	}
	return errorOf(c.subscribe(c.arn("sns", name), "sink", "FilterPolicy", filter))
}

func identityWorkload() workload {
	return workload{
		exemption: "it accepts no work",
		definitions: definitions{
			kind: "managed policies",
			create: func(c *tenant, name string, largest bool) error {
				document := `{"Statement":[{"Effect":"Allow","Action":"sqs:*","Resource":"*"}]}`
				if largest {
					document += strings.Repeat(" ", 131_000)
				}
				return c.update(iam.CreatePolicy{Account: c.account, Policy: name, Document: document})
			},
			remove: func(c *tenant, name string) error {
				return c.update(iam.DeletePolicy{Account: c.account, Policy: name})
			},
		},
		small: func(c *tenant) { c.must(c.update(iam.CreateUser{Account: c.account, User: c.next()})) },
	}
}

func mappingWorkload() workload {
	const path = "/2015-03-31/event-source-mappings/"
	create := func(c *tenant, name string, largest bool) error {
		if err := c.sqs("CreateQueue", object{"QueueName": name}); err != nil {
			return err
		}
		mapping := object{"EventSourceArn": c.arn("sqs", name), "FunctionName": "f"}
		if largest {
			mapping["FilterCriteria"] = object{"Filters": slices.Repeat([]object{{"Pattern": `{"body":` + largestPattern + `}`}}, 10)}
		}
		response, err := c.rest(http.MethodPost, path, mapping)
		c.names[name] = between(response, `"UUID":"`, `"`)
		return err
	}
	return workload{
		exemption: "the leader matches filters outside the state machine, and queues hold the work",
		definitions: definitions{kind: "event source mappings", create: create, remove: func(c *tenant, name string) error {
			return errorOf(c.rest(http.MethodDelete, path+c.names[name], nil))
		}},
		flow: &flow{
			pending: "messages", width: 1,
			setUp:  func(c *tenant) { c.must(create(c, "source", false)) },
			submit: func(c *tenant, size int) (int, error) { return c.sendBatch("source", size/10) },
			change: func(c *tenant) int {
				time.Sleep(2 * time.Second) // wait for the mapping's last state transition to finish
				c.must(errorOf(c.rest(http.MethodDelete, path+c.names["source"], nil)))
				time.Sleep(2 * time.Second)
				c.must(create(c, "source", false))
				return 0
			},
		},
		small: func(c *tenant) { c.must(create(c, c.next(), false)) },
	}
}

func alarmWorkload() workload {
	putAlarm := func(c *tenant) {
		topics := []string{c.arn("sns", "alerts")}
		c.must(c.putAlarm("flow", object{"AlarmActions": topics, "OKActions": topics, "AlarmDescription": c.text(100), "TreatMissingData": "ignore"}))
	}
	return workload{
		exemption: "the leader evaluates alarms outside the state machine, and topics do the work",
		definitions: definitions{
			kind: "alarms",
			create: func(c *tenant, name string, largest bool) error {
				if !largest {
					return c.putAlarm(name, nil)
				}
				var tags, dimensions []object
				for key, value := range largestTags {
					tags = append(tags, object{"Key": key, "Value": value})
				}
				for i := range 28 {
					dimensions = append(dimensions, object{"Name": fmt.Sprint(i), "Value": strings.Repeat("v", 1000)})
				}
				return c.putAlarm(name, object{"Tags": tags, "Dimensions": dimensions})
			},
			remove: func(c *tenant, name string) error {
				return c.cloudWatch("DeleteAlarms", object{"AlarmNames": []string{name}})
			},
		},
		flow: &flow{
			isLight: true,
			setUp: func(c *tenant) {
				c.must(errorOf(c.subscribe(c.createTopic("alerts"), "sink")))
				putAlarm(c)
				var metrics []object
				for range 1000 { // the maximum number of metrics for an account
					metrics = append(metrics, object{"MetricName": c.next(), "Value": 1})
				}
				c.must(c.cloudWatch("PutMetricData", object{"Namespace": "N", "MetricData": metrics}))
			},
			submit: func(c *tenant, size int) (int, error) {
				state := map[string]string{"": "ALARM", "ALARM": "OK", "OK": "ALARM"}[c.names["state"]]
				err := c.cloudWatch("SetAlarmState", object{"AlarmName": "flow", "StateValue": state, "StateReason": c.text(min(size, 1023))})
				if err == nil {
					c.names["state"] = state
				}
				return 1, err
			},
			change: func(c *tenant) int {
				putAlarm(c)
				return 0
			},
		},
		small: func(c *tenant) {
			c.must(c.putAlarm(c.next(), nil))
			c.must(c.cloudWatch("PutMetricData", object{"Namespace": "N", "MetricData": []object{{"MetricName": c.next(), "Value": 1}}}))
		},
	}
}

func busWorkload() workload {
	return workload{
		definitions: definitions{
			kind: "rules",
			create: func(c *tenant, name string, largest bool) error {
				return c.putRule("default", name, map[bool]string{false: otherPattern, true: largestPattern}[largest])
			},
			remove: func(c *tenant, name string) error { return c.events("DeleteRule", object{"Name": name}) },
		},
		flow: &flow{
			pending: "unfinished events", width: 5,
			setUp: func(c *tenant) {
				for range 200 { // filler rules, so that the real rule is evaluated in a later log entry
					name := c.next()
					c.must(c.putRule("default", name, otherPattern))
					c.putTargets("default", name, c.arn("sqs", "sink"), "")
				}
				c.must(c.putRule("default", "flow", shopPattern))
				c.putTargets("default", "flow", c.arn("sqs", "sink"), "")
			},
			submit: func(c *tenant, size int) (int, error) {
				return 10 * 5, c.putEvents("default", slices.Repeat([]string{jsonText(object{"x": c.text(size / 10)})}, 10)...)
			},
			change: changeRule,
		},
		costliest: forwardToManyBuses,
		slowestMatch: func(c *tenant) int {
			for range 40 {
				name := c.next()
				c.must(c.putRule("default", name, `{"detail":`+caseFoldingPattern+`}`))
				c.putTargets("default", name, c.arn("sqs", "sink"), "")
			}
			c.must(c.putEvents("default", caseFoldingBody))
			return len(caseFoldingBody)
		},
		small: func(c *tenant) {
			name := c.next()
			c.must(c.putRule("default", name, shopPattern))
			c.putTargets("default", name, c.arn("sqs", "sink"), "")
			c.must(c.putEvents("default", "{}"))
		},
	}
}

// changeRule disables, changes or deletes the rule at random, lets some ticks pass, and restores the rule.
func changeRule(c *tenant) (withdrawn int) {
	switch c.random.IntN(3) {
	case 0:
		c.must(c.events("DisableRule", object{"Name": "flow"}))
	case 1:
		c.must(c.putRule("default", "flow", otherPattern))
	default:
		c.must(c.events("RemoveTargets", object{"Rule": "flow", "Ids": []string{"0", "1", "2", "3", "4"}}))
		c.must(c.events("DeleteRule", object{"Name": "flow"}))
	}
	time.Sleep(time.Second)
	c.must(c.putRule("default", "flow", shopPattern))
	c.putTargets("default", "flow", c.arn("sqs", "sink"), "")
	return 0
}

// forwardToManyBuses forwards one event to twenty buses, which each parse it and fan it out concurrently.
func forwardToManyBuses(c *tenant) {
	for range 4 {
		rule, targets := c.next(), []object{}
		for i := range 5 {
			bus := c.next()
			c.must(c.events("CreateEventBus", object{"Name": bus}))
			for _, pattern := range []string{`{"detail":{"a":[1]}}`, shopPattern} {
				name := c.next()
				c.must(c.putRule(bus, name, pattern))
				c.putTargets(bus, name, c.arn("sqs", "sink"), "$.detail.k")
			}
			targets = append(targets, object{"Id": fmt.Sprint(i), "Arn": c.arn("events", "event-bus/"+bus), "RoleArn": c.role()})
		}
		c.must(c.putRule("default", rule, shopPattern))
		c.must(c.events("PutTargets", object{"Rule": rule, "Targets": targets}))
	}
	c.must(c.putEvents("default", longArray(250_000)))
}

func scheduleWorkload() workload {
	remove := func(c *tenant, name string) error { return errorOf(c.rest(http.MethodDelete, "/schedules/"+name, nil)) }
	return workload{
		exemption: "an occurrence has one target, and matches nothing",
		definitions: definitions{kind: "schedules", remove: remove, create: func(c *tenant, name string, largest bool) error {
			return c.createSchedule(name, "at(2099-01-01T00:00:00)", c.text(map[bool]int{false: 100, true: 256 << 10}[largest]))
		}},
		flow: &flow{
			pending: "schedules", width: 1,
			setUp: func(*tenant) {},
			submit: func(c *tenant, size int) (int, error) {
				c.names["last"] = c.next()
				return 1, c.createSchedule(c.names["last"], time.Now().UTC().Add(20*time.Second).Format("at(2006-01-02T15:04:05)"), c.text(size))
			},
			change: func(c *tenant) int {
				if c.names["last"] == "" || remove(c, c.names["last"]) != nil { // the schedule has already fired
					return 0
				}
				return 1
			},
		},
		small: func(c *tenant) { c.must(c.createSchedule(c.next(), "rate(1 day)", "m")) },
	}
}
