package httpapi_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/httpapi/identityfile"
	"holdfast.internal/iam"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

func numbered(n int, format string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(items, ",")
}

func TestQueuePolicyLimits(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	perTopic := func(n int) string {
		return numbered(n, says("Allow", "sqs:SendMessage", `"Principal":{"Service":"sns.amazonaws.com"}`, provided("ArnEquals", "aws:SourceArn", worldTopic+"%d")))
	}
	principals := func(list string) string { return says("Allow", "sqs:SendMessage", `"Principal":{"AWS":[`+list+`]}`) }
	conditions := func(n int) string {
		return says("Allow", "*", about("*"), `"Condition":{"StringEquals":{`+numbered(n, `"aws:PrincipalTag/%d":"v"`)+`}}`)
	}
	fifty := numbered(50, `"%012d"`)
	for _, c := range []struct {
		statements string
		status     int
		text       string
	}{
		{perTopic(20), 200, ""},
		{perTopic(21), 403, "21 statements were found in the submitted policy, max allowed is 20"},
		{conditions(10) + "," + conditions(10), 200, ""},
		{conditions(11), 403, "11 conditions were found in a statement from the submitted policy, max allowed is 10"},
		{principals(fifty+","+fifty) + "," + principals(fifty), 200, ""},
		{principals(numbered(51, `"%012d"`)), 400, "51 principals were found in a statement from the submitted policy, max allowed is 50."},
		{perTopic(1) + strings.Repeat(" ", 100_000), 200, ""},
		{perTopic(50), 403, "Submitted policy is over max allowed size."},
	} {
		w.root.setQueuePolicy(sqsJSON, policyOf(c.statements)).expect(t, c.status, c.text)
	}
}

// The documents are not JSON, so a parser would report something other than their size.
func TestOversizedDocumentsAreRejectedUnparsed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.root.iam("CreatePolicy&PolicyName=p"+oddParameter, 200)
	huge := strings.Repeat("x", 1<<20+1)
	w.root.iam("CreatePolicy&PolicyName=other&PolicyDocument="+huge, 409, "PolicySize: 6144")
	w.root.iam("CreatePolicyVersion&SetAsDefault=true&PolicyArn="+iamOfA+"policy/p&PolicyDocument="+huge[:6145], 409, "PolicySize: 6144")
	w.root.iam("PutUserPolicy&UserName=none&PolicyName=p&PolicyDocument="+huge[:2049], 409, "2048")
	w.root.setQueuePolicy(sqsQuery, huge).expect(t, 403, "over max allowed size")
	for _, name := range []string{"RedrivePolicy", "RedriveAllowPolicy"} {
		w.root.call(sqsQuery, "SetQueueAttributes", "QueueUrl", worldQueue, "Attribute.1.Name", name, "Attribute.1.Value", huge).expect(t, 400, "at most 16384 bytes")
	}
	w.root.setTopicPolicy(policyOf(says("Allow", "*", about("*")))+strings.Repeat(" ", 1<<20)).expect(t, 400, "longer than 30720 bytes")
	w.root.call(snsQuery, "SetTopicAttributes", "TopicArn", worldTopic, "AttributeName", "DeliveryPolicy", "AttributeValue", huge).expect(t, 400, "at most 30720")
	w.root.call(snsQuery, "PutDataProtectionPolicy", "ResourceArn", worldTopic, "DataProtectionPolicy", huge).expect(t, 400, "at most 30720")
	for name, want := range map[string]string{"DeliveryPolicy": "at most 30720", "RedrivePolicy": "at most 30720", "FilterPolicy": "too long"} {
		w.root.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "sqs", "Endpoint", "arn:aws:sqs:us-east-1:"+accountA+":q",
			"Attributes.entry.1.key", name, "Attributes.entry.1.value", huge).expect(t, 400, want)
	}
	w.root.call(snsQuery, "Publish", "TopicArn", worldTopic, "MessageStructure", "json", "Message", huge).expect(t, 400, "Message too long")
}

func TestRequestValuesAreCheckedBeforePoliciesSeeThem(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	condition := provided("StringLike", "aws:RequestTag/a", strings.Repeat("${aws:RequestTag/a}", 90))
	w.queueSays(says("Deny", "*", about("*"), condition))
	w.full.give(says("Allow", "iam:*"), says("Deny", "iam:*", condition))
	long := strings.Repeat("a", 1<<20)
	tag := []string{"QueueUrl", worldQueue, "Tag.1.Key", "a", "Tag.1.Value", long}
	w.nobody.call(sqsQuery, "TagQueue", tag...).expect(t, 403)
	w.full.call(sqsQuery, "TagQueue", tag...).expect(t, 400, "256")
	w.full.call(sqsQuery, "CreateQueue", append(tag[2:], "QueueName", "q")...).expect(t, 400, "256")
	w.full.iam("TagUser&UserName=none&Tags.member.1.Key=a&Tags.member.1.Value="+long, 400, "256")

	w.full.give(says("Deny", "sns:Subscribe", provided("StringLike", "sns:Endpoint", "*"+long[:1000]+"b")))
	for _, n := range []int{8000, 200_000} {
		w.full.call(snsQuery, "Subscribe", "TopicArn", worldTopic, "Protocol", "https", "Endpoint", "https://sns.example/"+long[:n]).
			expect(t, 403, "exceeds a limit")
	}
}

// AWS accepts an Allow statement with an invalid condition value, and tests validated against AWS rely on that.
func TestAllowWithInvalidConditionValueIsAccepted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	condition := provided("ArnEquals", "aws:SourceArn", "orders")
	allow := policyOf(says("Allow", "*", about("*"), condition))
	w.root.setQueuePolicy(sqsJSON, policyOf(says("Allow", "sqs:SendMessage", about("*"), condition))).expect(t, 200)
	w.root.setTopicPolicy(allow).expect(t, 200)
	w.root.iam("PutUserPolicy&UserName=none&PolicyName=p&PolicyDocument="+url.QueryEscape(policyOf(says("Allow", "*", condition))), 200)
	w.nobody.try(sqsJSON, "SendMessage").expect(t, 403)
}

func TestDenyWithInvalidConditionValueIsRejectedUnlessStored(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const named = `statement 1: "127.0.0.0/33" is not a valid value for IpAddress`
	condition := provided("IpAddress", "aws:SourceIp", "127.0.0.0/33")
	deny, identity := says("Deny", "*", about("*"), condition), policyOf(says("Deny", "*", condition))
	put := "PutUserPolicy&UserName=none&PolicyName=p&PolicyDocument=" + url.QueryEscape(identity)
	w.root.setQueuePolicy(sqsJSON, policyOf(deny)).expect(t, 400, "InvalidAttributeValue", "127.0.0.0/33")
	w.root.setTopicPolicy(policyOf(deny)).expect(t, 400, "InvalidParameter", named)
	w.root.iam(put, 400, "MalformedPolicyDocument", named)

	w.do(sqs.SetQueueAttributes{Queue: sqs.QueueKey{Account: accountA, Name: "q"}, Attributes: []sqs.Attribute{{Name: sqs.Policy, Value: policyOf(deny)}}})
	w.do(sns.SetTopicAttributes{Topic: sns.TopicKey{Account: accountA, Name: "t"}, Attribute: sns.Attribute{Name: sns.Policy, Value: policyOf(deny)}})
	w.change(iam.PutUserPolicy{Account: accountA, User: "none", Policy: "p", Document: identity})
	w.root.iam(put, 200)
	for _, text := range []string{policyOf(deny), policyOf(says("Allow", "*", about("*"), `"Sid":"added"`) + "," + deny)} {
		w.root.setQueuePolicy(sqsJSON, text).expect(t, 200)
		w.root.setTopicPolicy(text).expect(t, 200)
	}
}

func TestUpgradeDeniesNoClientUntilItsPolicyIsSetAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Version, c.Seed.VersionLimit = 4, 4 })
	condition := provided("IpAddress", "aws:SourceIp", "127.0.0.0/8 ")
	setAll := func() {
		w.queueSays(says("Deny", "sqs:SendMessage", about("*"), condition))
		w.root.setTopicPolicy(policyOf(says("Deny", "sns:Publish", about("*"), condition))).expect(t, 200)
		w.full.give(says("Deny", "sqs:ListQueueTags", provided("Bool", "aws:ViaAWSService", "false")))
	}
	expectAll := func(status int) {
		t.Helper()
		w.full.try(sqsJSON, "SendMessage").expect(t, status)
		w.full.try(snsQuery, "Publish").expect(t, status)
		w.full.try(sqsJSON, "ListQueueTags").expect(t, status)
	}
	setAll()
	expectAll(200)
	w.do(raftfsm.SetSetting{Name: "state-version-limit", Value: "0"})
	w.do(raftfsm.SetVersion{Version: 5})
	w.root.call(sqsQuery, "AddPermission", "QueueUrl", worldQueue, "Label", "b", "AWSAccountId.1", accountB, "ActionName.1", "*").expect(t, 200)
	w.root.call(snsQuery, "RemovePermission", "TopicArn", worldTopic, "Label", "b").expect(t, 200)
	expectAll(200)
	setAll()
	expectAll(403)
}

func TestPoliciesKnowEveryAction(t *testing.T) {
	for to, action := range everyAction {
		d, err := policy.ParseIdentity(policyOf(says("Deny", to.service+":"+strings.TrimSuffix(action, "Batch"))))
		if err != nil || d.Warnings() != nil {
			t.Errorf("%s: %v %q", action, err, d.Warnings())
		}
	}
}

func TestIdentitiesFileKeepsStoredPolicies(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *cluster.Config, _ *httpapi.Config) { c.Seed.Version, c.Seed.VersionLimit = 4, 4 })
	document := policyOf(says("Deny", "*", provided("IpAddress", "aws:SourceIp", "127.0.0.0/33")))
	w.change(iam.CreatePolicy{Account: accountA, Policy: "stored", Document: document})
	w.do(raftfsm.SetSetting{Name: "state-version-limit", Value: "0"})
	w.do(raftfsm.SetVersion{Version: 5})
	for members, want := range map[string]string{
		`"policies":{"stored":` + document + `}`:                      "",
		`"policies":{"new":` + document + `}`:                         "127.0.0.0/33",
		`"users":[{"name":"none","inline":{"new":` + document + `}}]`: "127.0.0.0/33",
		`"policies":{"new":"` + strings.Repeat("x", 7000) + `"}`:      "PolicySize: 6144",
	} {
		file, err := identityfile.Parse([]byte(`{"accounts":[{"id":"` + accountA + `",` + members + `}]}`))
		if err == nil {
			_, err = identityfile.Apply(t.Context(), w.node, file, identityfile.Options{})
		}
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.60s: got %v, want %q", members, err, want)
		}
	}
	if !w.node.Identities().Policy(accountA, "stored").Legacy {
		t.Error("an unchanged file has set the policy again")
	}
}
