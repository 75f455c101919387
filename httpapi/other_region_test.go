package httpapi_test

import (
	"encoding/base64"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/raftfsm"
)

const (
	regionNote = "(The request uses region eu-west-2, but this cluster's region is us-east-1. " +
		"Use us-east-1 in the client and in ARNs, or create the cluster with --region eu-west-2.)"
	ownQueueARN     = "arn:aws:sqs:us-east-1:" + accountA + ":q"
	foreignQueueARN = "arn:aws:sqs:eu-west-2:" + accountA + ":q"
	foreignTopicARN = "arn:aws:sns:eu-west-2:" + accountA + ":t"
)

// regionClients returns two clients of an open cluster in us-east-1: local signs for that region, foreign for
// eu-west-2.
func regionClients(t *testing.T) (local, foreign actor) {
	local = newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Access = raftfsm.DefaultSettings().Access }).root
	foreign = local
	foreign.region = "eu-west-2"
	return local, foreign
}

func withRedrivePolicy(target string, pairs ...string) []string {
	return append(pairs, "Attribute.1.Name", "RedrivePolicy", "Attribute.1.Value", `{"maxReceiveCount":1,"deadLetterTargetArn":"`+target+`"}`)
}

func expectNoRegionNote(t *testing.T, r response) {
	t.Helper()
	if strings.Contains(r.body, "--region") {
		t.Errorf("got a note about regions in %s", r.body)
	}
}

func TestErrorsExplainAnARNOfAnotherRegion(t *testing.T) {
	local, foreign := regionClients(t)
	topic := []string{"TopicArn", foreignTopicARN}
	resource := []string{"ResourceArn", foreignTopicARN, "Tags.member.1.Key", "k", "Tags.member.1.Value", "v", "TagKeys.member.1", "k"}
	subscription := []string{"SubscriptionArn", foreignTopicARN + ":5fea7756-0ea4-451a-a703-a558b933e274"}
	handle := base64.StdEncoding.EncodeToString([]byte(`{"taskId":"x","sourceArn":"` + foreignQueueARN + `"}`))
	local.call(sqsQuery, "CreateQueue", withRedrivePolicy(ownQueueARN, "QueueName", "source")...).expect(t, 200)
	for _, c := range []struct {
		to      api
		actions string
		pairs   []string
		status  int
		text    string
	}{
		{sqsQuery, "CreateQueue SetQueueAttributes", withRedrivePolicy(foreignQueueARN, "QueueName", "new", "QueueUrl", "source"), 400, "owner should be same"},
		{sqsJSON, "StartMessageMoveTask ListMessageMoveTasks", []string{"SourceArn", foreignQueueARN}, 404, "ResourceNotFoundException"},
		{sqsJSON, "StartMessageMoveTask", []string{"SourceArn", ownQueueARN, "DestinationArn", foreignQueueARN}, 404, "DestinationArn"},
		{sqsJSON, "CancelMessageMoveTask", []string{"TaskHandle", handle}, 404, "ResourceNotFoundException"},
		{snsQuery, "Publish PublishBatch Subscribe ListSubscriptionsByTopic DeleteTopic", topic, 400, "Invalid parameter: TopicArn"},
		{snsQuery, "GetTopicAttributes SetTopicAttributes AddPermission RemovePermission", topic, 400, "Invalid parameter: TopicArn"},
		{snsQuery, "ConfirmSubscription", topic, 400, "Invalid parameter: Topic"},
		{snsQuery, "Publish", []string{"TargetArn", foreignTopicARN}, 400, "Invalid parameter: TargetArn"},
		{snsQuery, "TagResource UntagResource ListTagsForResource", resource, 400, "Invalid parameter: ResourceArn"},
		{snsQuery, "GetDataProtectionPolicy PutDataProtectionPolicy", resource, 400, "Invalid parameter: ResourceArn"},
		{snsQuery, "Unsubscribe GetSubscriptionAttributes SetSubscriptionAttributes", subscription, 400, "Invalid parameter: SubscriptionArn"},
	} {
		for action := range strings.FieldsSeq(c.actions) {
			foreign.call(c.to, action, c.pairs...).expect(t, c.status, c.text, regionNote)
			expectNoRegionNote(t, local.call(c.to, action, c.pairs...).expect(t, c.status, c.text))
		}
	}
}

func TestErrorExplainsARedriveAllowPolicyOfAnotherRegion(t *testing.T) {
	_, foreign := regionClients(t)
	foreign.call(sqsQuery, "CreateQueue", "QueueName", "dlq", "Attribute.1.Name", "RedriveAllowPolicy",
		"Attribute.1.Value", `{"redrivePermission":"byQueue","sourceQueueArns":["`+foreignQueueARN+`"]}`).expect(t, 200)
	foreign.call(sqsQuery, "SetQueueAttributes", withRedrivePolicy("arn:aws:sqs:us-east-1:"+accountA+":dlq", "QueueUrl", "q")...).
		expect(t, 400, "does not allow this source queue", regionNote)
}

func TestOtherErrorsDoNotBlameTheRegion(t *testing.T) {
	_, foreign := regionClients(t)
	foreign.call(sqsJSON, "SendMessage", "QueueUrl", "https://sqs.eu-west-2.amazonaws.com/"+accountA+"/q", "MessageBody", "m").expect(t, 200)
	foreign.call(snsQuery, "Publish", "TopicArn", foreignTopicARN).expect(t, 400, regionNote)
	for _, arn := range []string{worldTopic, foreignQueueARN, "arn:aws:sns:<b>:" + accountA + ":t", "arn:aws:sns::" + accountA + ":t"} {
		expectNoRegionNote(t, foreign.call(snsQuery, "Publish", "TopicArn", arn).expect(t, 400))
	}
}

func TestErrorsExplainASignatureForAnotherRegion(t *testing.T) {
	a := newWorld(t).full
	a.region = "eu-west-2"
	const text = "Credential should be scoped to a valid region, not 'eu-west-2'. " + regionNote
	a.call(sqsJSON, "ListQueues").expect(t, 403, "InvalidSignatureException", text)
	a.call(sqsQuery, "ListQueues").expect(t, 403, "SignatureDoesNotMatch", text)
	a.call(snsQuery, "ListTopics").expect(t, 403, "SignatureDoesNotMatch", text)
	a.call(stsQuery, "GetCallerIdentity").expect(t, 403, "SignatureDoesNotMatch", text)

	a = newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Region = "eu-west-2" }).full
	a.region, a.key.Secret = "us-east-1", "wrong" // STS accepts the global region
	expectNoRegionNote(t, a.call(stsQuery, "GetCallerIdentity").expect(t, 403, "SignatureDoesNotMatch"))
}
