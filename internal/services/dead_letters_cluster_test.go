package services_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	eventtypes "github.com/aws/aws-sdk-go-v2/service/eventbridge/types"
	awssqs "github.com/aws/aws-sdk-go-v2/service/sqs"
	sqstypes "github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/backup"
	"holdfast.internal/export"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
)

func (m *member) ruleClient() *ruleClient {
	config := aws.Config{Region: "us-east-1", BaseEndpoint: &m.api, Credentials: aws.CredentialsProviderFunc(
		func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: rootKey.ID, SecretAccessKey: rootKey.Secret}, nil
		})}
	return &ruleClient{t: m.t, account: account, events: eventbridge.NewFromConfig(config), sqs: awssqs.NewFromConfig(config)}
}

func (c *ruleClient) awaitOne(queue string) sqstypes.Message {
	c.t.Helper()
	var got []sqstypes.Message
	await(c.t, "a message in "+queue, func() bool {
		got = c.receive(queue)
		return len(got) > 0
	})
	if len(got) != 1 {
		c.t.Fatalf("got %d messages in %s, want 1", len(got), queue)
	}
	return got[0]
}

func TestFunctionTargetSurvivesFailoverAndRestore(t *testing.T) {
	var calls, accepted atomic.Int32
	var healthy atomic.Bool
	function := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if calls.Add(1); healthy.Load() {
			accepted.Add(1)
		} else {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer function.Close()
	list := services.All()
	members := startCluster(t, list)
	members[0].apply(raftfsm.SetSetting{Name: "lambda", Value: "f=" + function.URL})
	c := members[0].ruleClient()
	c.createQueue("dead", map[string]string{"VisibilityTimeout": "0"})
	destination := c.arn("lambda", "function:f")
	c.putRule("r", destination, eventtypes.Target{RetryPolicy: &eventtypes.RetryPolicy{MaximumRetryAttempts: new(int32(2))}})
	c.putEvent(`{}`)

	var key sns.SubscriptionKey
	testenv.Must(t, members[0].node.CatchUp(t.Context()))
	members[0].node.View(func(v raftfsm.View) { key = targetKey(v, "r") })
	var leader int
	await(t, "the first failure", func() bool {
		d, _ := members[0].node.Deliveries(key)
		leader = slices.IndexFunc(members, func(m *member) bool { return m.node.Status().Role == "leader" })
		return d.Failures > 0 && leader >= 0
	})
	testenv.Must(t, members[leader].node.Close())
	survivor := members[(leader+1)%3]
	want := c.ruleFailure("r", destination, "ERROR_FROM_TARGET", "retries exhausted (last HTTP status: 500)",
		"EXHAUSTED_RETRY_CONDITION", "MaximumRetryAttempts", "RETRY_ATTEMPTS", "2")
	c = survivor.ruleClient()
	c.wantAttributes(c.awaitOne("dead"), want)
	if calls.Load() < 3 { // may be more, because a failover repeats a call in progress
		t.Errorf("got %d calls, want 3", calls.Load())
	}

	stream, err := survivor.node.Backup(t.Context())
	testenv.Must(t, err)
	defer stream.Close()
	reader, err := backup.NewReader(stream)
	testenv.Must(t, err)
	reader.Services = list.Registry()
	dir := t.TempDir()
	_, err = backup.Restore(t.Context(), reader, dir, "n1")
	testenv.Must(t, err)
	restored := startMember(t, list, cluster.Config{DataDir: dir})
	c = restored.ruleClient()
	c.wantAttributes(c.awaitOne("dead"), want)
	var exported strings.Builder
	restored.node.View(func(v raftfsm.View) { err = export.Write(&exported, v, v.Now(), nil) })
	if testenv.Must(t, err); !strings.Contains(exported.String(), "MaximumRetryAttempts") {
		t.Errorf("the export lacks the attributes: %s", &exported)
	}

	if d, _ := restored.node.Deliveries(key); !d.Paused {
		t.Error("the restore did not pause the target")
	}
	healthy.Store(true)
	restored.apply(sns.StartRedrive{Subscription: key})
	if resumed, err := restored.node.ResumeAll(t.Context()); resumed != 1 || err != nil {
		t.Errorf("got %d resumed, %v; want 1", resumed, err)
	}
	await(t, "the redriven call", func() bool { return accepted.Load() > 0 })
}

func TestDeadLetterOfAMissingFunctionKeepsItsAttributesWhenMoved(t *testing.T) {
	m := startMember(t, services.All(), cluster.Config{DataDir: t.TempDir()})
	m.apply(raftfsm.SetSetting{Name: "lambda", Value: "f=" + m.api})
	c := m.ruleClient()
	dead, destination := c.createQueue("dead", map[string]string{"VisibilityTimeout": "0"}), c.arn("lambda", "function:f")
	c.createQueue("source", map[string]string{"RedrivePolicy": `{"maxReceiveCount":1,"deadLetterTargetArn":"` + dead + `"}`})
	c.putRule("r", destination, eventtypes.Target{})
	m.apply(raftfsm.SetSetting{Name: "lambda", Value: ""})
	c.putEvent(`{}`)
	c.awaitOne("dead")
	c.ok(c.sqs.StartMessageMoveTask(t.Context(), &awssqs.StartMessageMoveTaskInput{SourceArn: &dead, DestinationArn: new(c.createQueue("moved", nil))}))
	c.wantAttributes(c.awaitOne("moved"), c.ruleFailure("r", destination, "NO_RESOURCE", "function does not exist"))
}
