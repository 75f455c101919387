package httpapi_test

import (
	"encoding/base64"
	"net/url"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/httpapi"
)

// try calls any action on queue q or topic t of account A.
func (a actor) try(to api, action string) response {
	a.w.t.Helper()
	return a.tryOn(accountA, worldTopic+":00000000-0000-4000-8000-000000000000", to, action)
}

// tryOn calls action with the combined parameters of all actions, naming resources of the given account.
func (a actor) tryOn(account, subscription string, to api, action string) response {
	a.w.t.Helper()
	queue, topic := "arn:aws:sqs:us-east-1:"+account+":q", "arn:aws:sns:us-east-1:"+account+":t"
	if to == snsQuery {
		return a.call(to, action, "TopicArn", topic, "ResourceArn", topic, "SubscriptionArn", subscription, "Name", "new",
			"Message", "m", "PublishBatchRequestEntries.member.1.Id", "a", "PublishBatchRequestEntries.member.1.Message", "m",
			"Protocol", "sqs", "Endpoint", queue, "Token", strings.Repeat("0", 64), "AttributeName", "DisplayName",
			"Tags.member.1.Key", "k", "Tags.member.1.Value", "v", "TagKeys.member.1", "k")
	}
	texts := map[string]string{
		"QueueUrl": "/" + account + "/q", "QueueName": "q", "QueueOwnerAWSAccountId": account, "SourceArn": queue, "MessageBody": "m",
		"TaskHandle": base64.StdEncoding.EncodeToString([]byte(`{"taskId":"x","sourceArn":"` + queue + `"}`)),
	}
	if action == "CreateQueue" {
		texts["QueueName"] = "new"
	}
	json := []string{`"tags":{"k":"v"},"Tags":{"k":"v"},"TagKeys":["k"],"Entries":[{"Id":"a","MessageBody":"m"}]`}
	query := []string{"Tag.1.Key=k&Tag.1.Value=v&TagKey.1=k&SendMessageBatchRequestEntry.1.Id=a&SendMessageBatchRequestEntry.1.MessageBody=m"}
	for name, text := range texts {
		json, query = append(json, `"`+name+`":"`+text+`"`), append(query, name+"="+url.QueryEscape(text))
	}
	return a.either(to, action, strings.Join(json, ","), strings.Join(query, "&"))
}

// everyAction iterates over the server's own action tables, so that new actions are covered automatically.
func everyAction(yield func(api, string) bool) {
	for _, to := range []api{sqsJSON, sqsQuery, snsQuery} {
		for _, action := range httpapi.ActionsOf(to.service) {
			if !yield(to, action) {
				return
			}
		}
	}
}

// inDenials returns the action name as it is spelled in the service's access denied messages.
func inDenials(to api, action string) string {
	action = strings.TrimSuffix(action, "Batch")
	if to == snsQuery {
		return "SNS:" + action
	}
	return "sqs:" + strings.ToLower(action)
}

// staysInAccount reports whether action cannot refer to another account's resources, except through a token.
func staysInAccount(action string) bool {
	return action == "ListSubscriptions" || slices.ContainsFunc(
		[]string{"Create", "ListQueues", "ListTopics", "Confirm", "SMS", "Number", "Platform", "Endpoint"},
		func(part string) bool { return strings.Contains(action, part) })
}

func (a actor) subscribeOwnQueue(account, topic string) string {
	r := a.call(snsQuery, "Subscribe", "TopicArn", topic, "Protocol", "sqs", "Endpoint", "arn:aws:sqs:us-east-1:"+account+":q").expect(a.w.t, 200)
	_, arn, _ := strings.Cut(r.body, "<SubscriptionArn>")
	arn, _, _ = strings.Cut(arn, "<")
	return arn
}

func TestEveryActionNeedsItsPermission(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	one := w.addUser(accountA, "one")
	for to, action := range everyAction {
		name := inDenials(to, action)
		w.none.try(to, action).expect(t, 403, noIdentityAllow+name+" action")
		if action != "ConfirmSubscription" && action != "Unsubscribe" {
			w.nobody.try(to, action).expect(t, 403)
			w.nobody.call(to, action).expect(t, 403)
		}
		if r := w.none.call(to, action); r.status/100 != 4 {
			t.Errorf("%s without parameters: got %d %s", action, r.status, r.body)
		}
		one.give(says("Allow", name))
		needsMore := action == "CreateQueue" || action == "CreateTopic" || action == "StartMessageMoveTask"
		if r := one.try(to, action); r.status >= 500 || strings.Contains(r.body, "not authorized") != needsMore {
			t.Errorf("%s with its permission: got %d %s", action, r.status, r.body)
		}
	}
}

func TestTwoAccountsTryEveryActionOnEachOther(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.b.call(sqsJSON, "CreateQueue", "QueueName", "q").expect(t, 200)
	w.b.call(snsQuery, "CreateTopic", "Name", "t").expect(t, 200)
	for _, c := range []struct {
		caller, owner actor
		arn, account  string
	}{
		{w.b, w.full, "arn:aws:iam::" + accountB + ":user/b", accountA},
		{w.full, w.b, principalsOfA + "user/full", accountB},
		{w.root, w.b, principalsOfA + "root", accountB},
	} {
		resources := map[string]string{"sqs": "arn:aws:sqs:us-east-1:" + c.account + ":q", "sns": "arn:aws:sns:us-east-1:" + c.account + ":t"}
		subscription := c.owner.subscribeOwnQueue(c.account, resources["sns"])
		for to, action := range everyAction {
			r, name := c.caller.tryOn(c.account, subscription, to, action), inDenials(to, action)
			if !staysInAccount(action) {
				r.expect(t, 403, "User: "+c.arn+" is not authorized to perform: "+name+" on resource: "+resources[to.service]+noResourceAllow+name+" action")
			} else if r.status >= 500 || strings.Contains(r.body, c.account) {
				t.Errorf("%s: got %d %s", action, r.status, r.body)
			}
		}
	}
}

func TestCase38WhatOnlyTheOwnerMayDo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.queueSays(says("Allow", "SQS:*", about(accountB)))
	w.root.setTopicPolicy(policyOf(says("Allow", "SNS:*", about(accountB)))).expect(t, 200)
	ofA, ofB := w.full.subscribeOwnQueue(accountA, worldTopic), w.b.subscribeOwnQueue(accountB, worldTopic)
	ownerOnly := map[string][]string{
		"sqs": strings.Fields(`AddPermission RemovePermission DeleteQueue SetQueueAttributes TagQueue UntagQueue ListQueueTags
			StartMessageMoveTask CancelMessageMoveTask ListMessageMoveTasks`),
		"sns": {"GetSubscriptionAttributes", "SetSubscriptionAttributes", "Unsubscribe"},
	}
	for to, action := range everyAction {
		if action == "DeleteTopic" {
			continue // tested last, because it removes the topic
		}
		r := w.b.tryOn(accountA, ofA, to, action)
		if r.status >= 500 || strings.Contains(r.body, noResourceAllow) != slices.Contains(ownerOnly[to.service], action) {
			t.Errorf("%s: got %d %s", action, r.status, r.body)
		}
	}
	w.addUser(accountB, "bare").call(snsQuery, "Unsubscribe", "SubscriptionArn", ofB).expect(t, 403, noIdentityAllow)
	w.b.call(snsQuery, "Unsubscribe", "SubscriptionArn", ofB).expect(t, 200)
	w.b.try(snsQuery, "DeleteTopic").expect(t, 200)
}

func TestEveryTargetOfPublishIsDecided(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for parameter, target := range map[string]string{"TargetArn": worldTopic, "PhoneNumber": "+15555550100"} {
		w.none.call(snsQuery, "Publish", parameter, target, "Message", "m").expect(t, 403, "on resource: "+target)
		w.full.call(snsQuery, "Publish", parameter, target, "Message", "m").expect(t, 200)
	}
}
