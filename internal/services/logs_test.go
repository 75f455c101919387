package services_test

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/admintest"
	"holdfast.internal/raftfsm"
)

func (c *tenant) logs(action string, in object) error {
	return c.callJSON("1.1", "Logs_20140328."+action, in)
}

func logGroupWorkload() workload {
	create := func(c *tenant, name string, largest bool) error {
		tags := object{}
		for key, value := range largestTags {
			if largest {
				tags[key] = value
			}
		}
		return c.logs("CreateLogGroup", object{"logGroupName": name, "tags": tags})
	}
	return workload{
		exemption: "it accepts no work",
		definitions: definitions{kind: "log groups", create: create, remove: func(c *tenant, name string) error {
			return c.logs("DeleteLogGroup", object{"logGroupName": name})
		}},
		small: func(c *tenant) { c.must(create(c, c.next(), false)) },
	}
}

// expectLogs calls an action of CloudWatch Logs, and matches the response or the error against a pattern.
func (n *denyNode) expectLogs(action, in, want string) string {
	n.T.Helper()
	config := n.SDKConfig(n.as)
	r, err := http.NewRequestWithContext(n.T.Context(), http.MethodPost, *config.BaseEndpoint, strings.NewReader(in))
	n.Must(nil, err)
	r.Header = http.Header{"Content-Type": {"application/x-amz-json-1.1"}, "X-Amz-Target": {"Logs_20140328." + action}}
	response, err := config.HTTPClient.Do(r)
	n.Must(nil, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	n.Must(nil, err)
	match := regexp.MustCompile(want).FindSubmatch(body)
	if match == nil {
		n.T.Fatalf("%s %s: got %s, want %s", action, in, body, want)
	}
	return string(match[len(match)-1])
}

func TestLogGroupsAndDeliverySourcesAreKeptAsMetadata(t *testing.T) {
	const arn, ok = "arn:aws:logs:us-east-1:" + account + ":log-group:/aws/lambda/b", `^\{\}$`
	runDenyNode(t, "node", raftfsm.StateVersion, func(n *denyNode) {
		for _, step := range [][3]string{
			{"CreateLogGroup", `{"logGroupName":"/aws/lambda/b","tags":{"team":"pay","old":""}}`, ok},
			{"CreateLogGroup", `{"logGroupName":"/aws/lambda/b"}`, "ResourceAlreadyExistsException"},
			{"CreateLogGroup", `{"logGroupName":"/aws/lambda/a"}`, ok},
			{"CreateLogGroup", `{"logGroupName":"/b"}`, ok},
			{"CreateLogGroup", `{"logGroupName":"a b"}`, "InvalidParameterException.*logGroupName"},
			{"CreateLogGroup", `{"logGroupName":"c","deletionProtectionEnabled":true}`, "does not support the parameter deletionProtectionEnabled"},
			{"PutRetentionPolicy", `{"logGroupName":"/aws/lambda/b","retentionInDays":2}`, "be one of"},
			{"PutRetentionPolicy", `{"logGroupName":"/aws/lambda/b","retentionInDays":14}`, ok},
			{"DescribeLogGroups", `{"logGroupNamePrefix":"/aws/lambda/b"}`, `^\{"logGroups":\[\{[^{]*"arn":"` + arn + `:\*"[^{]*"retentionInDays":14[^{]*$`},
			{"UntagResource", `{"resourceArn":"` + arn + `","tagKeys":["old"]}`, ok},
			{"ListTagsForResource", `{"resourceArn":"` + arn + `"}`, `^\{"tags":\{"team":"pay"\}\}$`},
			{"ListTagsForResource", `{"resourceArn":"` + strings.Replace(arn, account, "999999999999", 1) + `"}`, "caller's account"},
			{"PutDeliverySource", `{"name":"bus","resourceArn":"` + guardedQueue + `","logType":"INFO_LOGS"}`, `"service":"sqs"`},
			{"PutDeliverySource", `{"name":"bus","resourceArn":"` + guardedTopic + `","logType":"INFO_LOGS"}`, "ConflictException"},
			{"DescribeDeliverySources", `{}`, `^\{"deliverySources":\[\{"name":"bus"`},
			{"DeleteDeliverySource", `{"name":"bus"}`, ok},
			{"GetDeliverySource", `{"name":"bus"}`, "ResourceNotFoundException"},
			{"PutLogEvents", `{}`, "does not support Logs_20140328.PutLogEvents. It stores no logs"},
		} {
			n.expectLogs(step[0], step[1], step[2])
		}
		token := n.expectLogs("DescribeLogGroups", `{"logGroupNamePrefix":"/aws","limit":1}`, `lambda/a[^{]*"nextToken":"(.*)"`)
		n.expectLogs("DescribeLogGroups", `{"logGroupNamePrefix":"/aws","limit":1,"nextToken":"`+token+`"}`, `lambda/b[^{]*\]\}$`)

		for name, spelling := range map[string]string{"streams": arn + ":*", "group": arn} {
			denied := n.user(name, admintest.Statement("Deny", "logs:*", spelling))
			denied.expectLogs("DeleteLogGroup", `{"logGroupName":"/aws/lambda/b"}`, "explicit deny")
			denied.expectLogs("UntagResource", `{"resourceArn":"`+arn+`","tagKeys":["team"]}`, "explicit deny")
			denied.expectLogs("DeleteRetentionPolicy", `{"logGroupName":"/aws/lambda/a"}`, ok)
		}
		untagged := n.user("untagged", admintest.Statement("Deny", "logs:TagResource", "*"))
		untagged.expectLogs("CreateLogGroup", `{"logGroupName":"c","tags":{"a":"1"}}`, "logs:TagResource.*explicit deny")
		untagged.expectLogs("PutDeliverySource", `{"name":"c","tags":{"a":"1"}}`, "logs:TagResource.*explicit deny")
		untagged.expectLogs("CreateLogGroup", `{"logGroupName":"c"}`, ok)
		untagged.expectLogs("DeleteLogGroup", `{"logGroupName":"c"}`, ok)
	})
}

func TestLogGroupsCanBeListedBeforeStateVersion6(t *testing.T) {
	runDenyNode(t, "node", 5, func(n *denyNode) {
		n.expectLogs("DescribeLogGroups", `{"limit":1}`, `^\{"logGroups":\[\]\}$`)
		n.expectLogs("CreateLogGroup", `{"logGroupName":"a"}`, "state version")
	})
}
