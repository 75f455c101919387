package resources

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/internal/testutil/testenv"
)

// replaceIn replaces text in every key and value of a document.
func replaceIn(node *yaml.Node, from, to string) {
	if node.Kind == yaml.ScalarNode {
		node.Value = strings.ReplaceAll(node.Value, from, to)
	}
	for _, child := range node.Content {
		replaceIn(child, from, to)
	}
}

// FuzzParse checks that a file either parses, with policies that are valid JSON, or yields errors that reveal no
// password. "URL" in the file is replaced by a URL whose password contains the second argument.
func FuzzParse(f *testing.F) {
	f.Add(`
x-a: &a {DelaySeconds: 1, tags: {k: v}}
queues:
  q: {<<: *a, deadLetter: {queue: d, maxReceiveCount: 3}, RedriveAllowPolicy: {redrivePermission: denyAll}}
  d: {Policy: {Statement: {Effect: Allow, Principal: "*", Action: "sqs:*", Resource: "*"}}}
topics:
  t:
    DeliveryPolicy: {http: {disableSubscriptionOverrides: true}}
    subscriptions:
      - {queue: q, FilterPolicy: {a: [1.5, !!bool true, null]}, deadLetter: {queue: d}}
      - {protocol: https, endpoint: URL}`, "x")
	f.Add(`{queues: {URL: {}, q: {tags: {URL: [], URL: 1}, DelaySeconds: URL, Policy: URL, RedrivePolicy: URL}}, URL: 1}`, " ")
	f.Add(`topics: {t: {Policy: {URL: URL}, subscriptions: [URL, {protocol: sms, endpoint: URL}, {protocol: http, endpoint: URL}]}}`, " /\n")
	f.Add(`{queues: {q: {}}, topics: {t: {subscriptions: [{queue: q, FilterPolicy: {a: [{URL: 1}]}, RedrivePolicy: URL}]}}}`, `"`)
	f.Add(`{queues: {q: {Policy: {URL: 1}}}, topics: {t: {Policy: {URL: 1}}}}`, strings.Repeat("x", 200))
	f.Add(`queues: {q: {eventSourceMappings: [{function: URL}, {function: f, BatchSize: URL, FilterCriteria: {Filters: [{Pattern: {a: [URL]}}]}}]}}`, strings.Repeat("x", 5000))
	f.Add(`alarms: {URL: {Period: URL, AlarmActions: [URL], queue: URL}, a: {Statistic: URL, Metrics: [{Id: URL, Expression: URL}]}}`, " ")
	f.Add(`buses: {URL: {}, b: {rules: {URL: {EventPattern: {URL: URL}, targets: {URL: {Arn: URL}, a: {function: URL}, b: {bus: b, InputPath: URL}}}}}}`, " ")
	f.Add(`scheduleGroups: {URL: {}, g: {schedules: {URL: &s {ScheduleExpression: rate(1 day), target: {function: f}}, s: {<<: *s, EndDate: URL}}}}`, " ")
	f.Fuzz(func(t *testing.T, text, password string) {
		const secret = "hunter2"
		document, problem := yamlfile.Read([]byte(text))
		if strings.Contains(text, secret) || problem != nil {
			return
		}
		replaceIn(document.Root, "URL", "https://u:"+secret+password+secret+"@h/")
		var file *File
		var problems []Problem
		allocated := testenv.AllocatedBytes(func() { file, problems = parseDocument(document) })
		// Files with YAML aliases are exempt here; TestAliasesCannotExpandWithoutBound covers them.
		if size := uint64(len(text) + len(password)*strings.Count(text, "URL")); !strings.Contains(text, "&") && allocated > 4<<20+4096*size {
			t.Errorf("%d bytes allocated for %d", allocated, size)
		}
		if (file == nil) == (len(problems) == 0) || strings.Contains(fmt.Sprint(problems), secret) {
			t.Fatalf("got file %v and errors %q", file, problems)
		}
		if file == nil {
			return
		}
		var all []resource
		for _, q := range file.queues {
			all = append(all, q.resource)
		}
		for _, topic := range file.topics {
			all = append(all, topic.resource)
		}
		for _, s := range file.subscriptions {
			all = append(all, s.resource)
		}
		for _, r := range all {
			for name, value := range r.attributes {
				if strings.HasSuffix(name, "Policy") && value != "" && !json.Valid([]byte(value)) {
					t.Errorf("%s: %s is not JSON: %q", r.label, name, value)
				}
			}
		}
	})
}
