package jepsen_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

var recordPlaceholders = flag.Bool("record-placeholders", false, "record "+placeholdersZip+" with release "+version5Release)

const (
	// placeholdersZip is a data directory whose deliveries would all be denied if they were defined today.
	placeholdersZip = releasesDir + "/" + version5Release + "/placeholders.zip"
	unusedRole      = "arn:aws:iam::000000000000:role/unused"
)

// enforcingNode is a node that enforces access, with a client that has the root key.
type enforcingNode struct {
	*fault.Node
	t       *testing.T
	root    aws.Credentials
	invoked sync.Map // payloads that recordedFunction has received
}

func newEnforcingNode(t *testing.T) *enforcingNode {
	root, secret := aws.Credentials{AccessKeyID: "AKIAROOT", SecretAccessKey: "secret-of-the-root-key"}, filepath.Join(t.TempDir(), "secret")
	testenv.Must(t, os.WriteFile(secret, []byte(root.SecretAccessKey), 0o600))
	return &enforcingNode{Node: newNodes(t, 1, "--root-access-key", root.AccessKeyID, "--root-secret-key-file", secret)[0], t: t, root: root}
}

func (n *enforcingNode) start(executable string) {
	startAs(n.t, executable, n.Node)
	serveFunction(n.t, n.Node, func(payload string) int {
		n.invoked.Store(payload, true)
		return http.StatusOK
	})
}

func (n *enforcingNode) caller(service string) caller {
	return caller{n.Endpoint(), &http.Client{Transport: keyHolder{http.DefaultTransport, n.root, service}, Timeout: time.Minute}}
}

func (n *enforcingNode) call(service string, r request) {
	n.t.Helper()
	insist(n.t, n.caller(service), r)
}

func startOnPlaceholders(t *testing.T, executable string) *enforcingNode {
	n := newEnforcingNode(t)
	replaceDir(t, n.Node, openZip(t, placeholdersZip))
	n.start(executable)
	if access := runOK(t, "settings", "get", "access", "--admin", n.Admin()); !strings.Contains(access, "enforce") {
		t.Fatalf("access is %s", access)
	}
	return n
}

// Creating the role and the function that stored definitions name must not subject them to new checks: the role has no
// permissions, and the function has no policy.
func TestUpgradeKeepsDeliveringWithPlaceholders(t *testing.T) {
	shareMachine(t)
	n := startOnPlaceholders(t, binary)
	awaitTrue(t, "the present state version", func() bool {
		return strings.TrimSpace(runOK(t, "settings", "get", "state-version", "--admin", n.Admin())) == fmt.Sprint(presentVersion(t))
	})
	n.expectDeliveries("upgraded")

	trust := `{"Statement":{"Effect":"Allow","Principal":{"Service":"lambda.amazonaws.com"},"Action":"sts:AssumeRole"}}`
	n.call("iam", request{Body: "Action=CreateRole&Version=2010-05-08&RoleName=unused&AssumeRolePolicyDocument=" + url.QueryEscape(trust)})
	n.call("lambda", restRequest("POST /2015-03-31/functions", object{
		"FunctionName": recordedFunction, "Role": unusedRole, "Timeout": 20, "Code": object{"ZipFile": "YWJj"},
	}))
	n.expectDeliveries("adopted")
}

// expectDeliveries checks that each stored subscription, mapping, target and schedule delivers something new.
func (n *enforcingNode) expectDeliveries(step string) {
	began := time.UnixMilli(status(n.t, n.Node).Time.Cluster)
	n.call("sns", snsRequest("Publish", "TopicArn", topicARN+"topic", "Message", step+" topic"))
	n.call("sqs", sendRequest("mapped", step+" queue"))
	n.call("events", eventRequest("default", "shop", object{"text": step + " rule"}))
	for _, source := range []string{"topic", "queue", "rule"} {
		awaitTrue(n.t, "the call with "+step+" "+source, func() bool {
			for payload := range n.invoked.Range {
				if strings.Contains(payload.(string), step+" "+source) {
					return true
				}
			}
			return false
		})
	}
	var bodies []string
	awaitMessage := func(what string, matches func(body string) bool) {
		awaitTrue(n.t, what+" when "+step, func() bool {
			more, err := drainQueue(n.caller("sqs"), "targeted")
			testenv.Must(n.t, err)
			bodies = append(bodies, more...)
			return slices.ContainsFunc(bodies, matches)
		})
	}
	awaitMessage("the rule's message", func(body string) bool { return strings.Contains(body, step+" rule") })
	awaitMessage("a schedule's message", func(body string) bool {
		scheduled, err := time.Parse(time.RFC3339, body)
		return err == nil && scheduled.After(began)
	})
}

func TestRecordPlaceholders(t *testing.T) {
	if !*recordPlaceholders {
		testenv.LeaveTo(t, "record")
	}
	release, n := releasedBinary(t, version5Release), newEnforcingNode(t)
	n.start(release)
	function, queue := functionARN+recordedFunction, queueARN+"targeted"
	n.call("sqs", createRequest("targeted", object{}))
	n.call("sqs", createRequest("mapped", object{}))
	n.call("sns", snsRequest("CreateTopic", "Name", "topic"))
	n.call("sns", snsRequest("Subscribe", "TopicArn", topicARN+"topic", "Protocol", "lambda", "Endpoint", function))
	n.call("lambda", restRequest("POST "+mappingsPath, object{"EventSourceArn": queueARN + "mapped", "FunctionName": recordedFunction}))
	putRule(t, n.caller("events"), "default", "rule", object{"EventPattern": `{"source":["shop"]}`},
		object{"Id": "queue", "Arn": queue, "RoleArn": unusedRole}, object{"Id": "function", "Arn": function, "RoleArn": unusedRole})
	first := time.Now().Unix()
	for second := int64(0); second < 60; second += 2 { // so that one is due soon, whenever the directory is opened
		n.call("scheduler", restRequest(fmt.Sprint("POST /schedules/s", second), object{
			"ScheduleExpression": "rate(1 minute)", "StartDate": first + second, "FlexibleTimeWindow": object{"Mode": "OFF"},
			"Target": object{"Arn": queue, "RoleArn": unusedRole, "Input": "<aws.scheduler.scheduled-time>"},
		}))
	}
	for name, action := range map[string]string{"targeted": "sqs:SendMessage", "mapped": "sqs:ReceiveMessage"} {
		n.call("sqs", queueRequest("SetQueueAttributes", name, "Attributes", object{
			"Policy": `{"Statement":[{"Effect":"Deny","Principal":"*","Action":"` + action + `","Resource":"` + queueARN + name + `"}]}`,
		}))
	}
	killAll(t, n.Node)
	writeZip(t, placeholdersZip, n.DataDir())
	startOnPlaceholders(t, release).expectDeliveries("released")
}
