package services_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/raftfsm"
)

// tenant is an account that runs workloads. Its requests are not retried.
type tenant struct {
	t       *testing.T
	broker  *testbroker.Broker
	account string
	random  *rand.Rand
	serial  int
	names   map[string]string // ARNs, IDs and other values that a workload saves for later requests
}

type object = map[string]any

// newTenant creates an account with the queue "sink".
func newTenant(t *testing.T, b *testbroker.Broker, account string) *tenant {
	t.Helper()
	c := &tenant{t: t, broker: b, account: account, random: rand.New(rand.NewPCG(46, 0)), names: map[string]string{}}
	c.must(c.update(iam.CreateAccount{ID: account}))
	c.createQueue("sink")
	return c
}

func (c *tenant) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("account %s: %.1000v", c.account, err)
	}
}

// next returns a name that the tenant has not used yet.
func (c *tenant) next() string {
	c.serial++
	return fmt.Sprint("n", c.serial)
}

// text returns a string with a random length between size/2 and size.
func (c *tenant) text(size int) string { return strings.Repeat("x", size-c.random.IntN(size/2+1)) }

func (c *tenant) arn(service, resource string) string {
	return "arn:aws:" + service + ":us-east-1:" + c.account + ":" + resource
}

func (c *tenant) do(command raftfsm.Command) error {
	if c.broker.Node == nil {
		outcome, err := c.broker.Machine.Execute(command)
		return cmp.Or(err, outcome.Err)
	}
	outcome, err := c.broker.Node.Do(c.t.Context(), command)
	return cmp.Or(err, outcome.Err)
}

func (c *tenant) update(change iam.Change) error {
	return c.do(iam.Update{Changes: []iam.Change{change}})
}

func (c *tenant) request(method, path string, header http.Header, body []byte) (string, error) {
	config := c.broker.SDKConfig(httpapi.Principal{Account: c.account, APIURL: "http://holdfast.invalid"})
	r, err := http.NewRequestWithContext(c.t.Context(), method, *config.BaseEndpoint+path, bytes.NewReader(body))
	c.must(err)
	r.Header = header
	response, err := config.HTTPClient.Do(r)
	c.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if c.must(err); response.StatusCode >= http.StatusBadRequest || bytes.Contains(text, []byte(`"SenderFault"`)) || bytes.Contains(text, []byte(`"ErrorCode"`)) {
		return "", fmt.Errorf("%s %s%s: %d %s %s", method, path, header.Get("X-Amz-Target"), response.StatusCode, response.Header.Get("X-Amzn-Errortype"), text)
	}
	return string(text), nil
}

func jsonText(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

func (c *tenant) callJSON(version, target string, in object) error {
	header := http.Header{"Content-Type": {"application/x-amz-json-" + version}, "X-Amz-Target": {target}}
	_, err := c.request(http.MethodPost, "/", header, []byte(jsonText(in)))
	return err
}

func (c *tenant) sqs(action string, in object) error {
	return c.callJSON("1.0", "AmazonSQS."+action, in)
}

func (c *tenant) events(action string, in object) error {
	return c.callJSON("1.1", "AWSEvents."+action, in)
}

func (c *tenant) cloudWatch(action string, in object) error {
	return c.callJSON("1.0", "GraniteServiceVersion20100801."+action, in)
}

// sns calls an SNS action. The parameters are alternating names and values.
func (c *tenant) sns(action string, parameters ...string) (string, error) {
	form := url.Values{"Action": {action}, "Version": {"2010-03-31"}}
	for i := 0; i < len(parameters); i += 2 {
		form.Set(parameters[i], parameters[i+1])
	}
	return c.request(http.MethodPost, "/", http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}, []byte(form.Encode()))
}

func (c *tenant) rest(method, path string, in object) (string, error) {
	var body []byte
	if in != nil {
		body = []byte(jsonText(in))
	}
	return c.request(method, path, http.Header{"Content-Type": {"application/json"}}, body)
}

func errorOf(_ string, err error) error { return err }

// between returns the part of response between the markers before and after.
func between(response, before, after string) string {
	_, rest, _ := strings.Cut(response, before)
	part, _, _ := strings.Cut(rest, after)
	return part
}

func (c *tenant) createQueue(name string) {
	c.t.Helper()
	c.must(c.sqs("CreateQueue", object{"QueueName": name}))
}

// sendBatch sends ten messages of at most size bytes each.
func (c *tenant) sendBatch(queue string, size int) (messages int, err error) {
	var entries []object
	for i := range 10 {
		entries = append(entries, object{"Id": fmt.Sprint(i), "MessageBody": c.text(size)})
	}
	return len(entries), c.sqs("SendMessageBatch", object{"QueueUrl": queue, "Entries": entries})
}

func (c *tenant) send() error {
	return c.sqs("SendMessage", object{"QueueUrl": "sink", "MessageBody": "m"})
}

func (c *tenant) createTopic(name string) (arn string) {
	c.t.Helper()
	c.must(errorOf(c.sns("CreateTopic", "Name", name)))
	return c.arn("sns", name)
}

func (c *tenant) subscribe(topic, queue string, attributes ...string) (arn string, err error) {
	parameters := []string{"TopicArn", topic, "Protocol", "sqs", "Endpoint", c.arn("sqs", queue)}
	for i := 0; i < len(attributes); i += 2 {
		entry := fmt.Sprintf("Attributes.entry.%d.", i/2+1)
		parameters = append(parameters, entry+"key", attributes[i], entry+"value", attributes[i+1])
	}
	response, err := c.sns("Subscribe", parameters...)
	return between(response, "<SubscriptionArn>", "<"), err
}

func (c *tenant) putRule(bus, name, pattern string) error {
	return c.events("PutRule", object{"EventBusName": bus, "Name": name, "EventPattern": pattern})
}

// putTargets gives a rule the maximum of five targets, all with the same destination.
func (c *tenant) putTargets(bus, rule, arn, inputPath string) {
	c.t.Helper()
	var targets []object
	for i := range 5 {
		targets = append(targets, object{"Id": fmt.Sprint(i), "Arn": arn, "RoleArn": c.role()})
		if inputPath != "" {
			targets[i]["InputPath"] = inputPath
		}
	}
	c.must(c.events("PutTargets", object{"EventBusName": bus, "Rule": rule, "Targets": targets}))
}

func (c *tenant) role() string { return "arn:aws:iam::" + c.account + ":role/unused" }

func (c *tenant) putEvents(bus string, details ...string) error {
	var entries []object
	for _, detail := range details {
		entries = append(entries, object{"EventBusName": bus, "Source": "shop", "DetailType": "order", "Detail": detail})
	}
	return c.events("PutEvents", object{"Entries": entries})
}

func (c *tenant) createSchedule(name, expression, input string) error {
	return errorOf(c.rest(http.MethodPost, "/schedules/"+name, object{
		"ScheduleExpression": expression, "FlexibleTimeWindow": object{"Mode": "OFF"}, "ActionAfterCompletion": "DELETE",
		"Target": object{"Arn": c.arn("sqs", "sink"), "RoleArn": c.role(), "Input": input},
	}))
}

func (c *tenant) putAlarm(name string, members object) error {
	alarm := object{
		"AlarmName": name, "Namespace": "N", "MetricName": "M", "Statistic": "Sum", "Period": 60, "EvaluationPeriods": 1, "Threshold": 1,
		"ComparisonOperator": "GreaterThanThreshold",
	}
	maps.Copy(alarm, members)
	return c.cloudWatch("PutMetricAlarm", alarm)
}
