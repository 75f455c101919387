package httpapi_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/iam"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

const (
	noIdentityAllow = " because no identity-based policy allows the "
	noResourceAllow = " because no resource-based policy allows the "
	identityDeny    = " with an explicit deny in an identity-based policy"
	resourceDeny    = " with an explicit deny in a resource-based policy"

	queuesOfA     = "arn:aws:sqs:us-east-1:" + accountA + ":"
	principalsOfA = "arn:aws:iam::" + accountA + ":"
)

// says returns a policy statement that covers all resources, with any additional JSON members from more.
func says(effect, action string, more ...string) string {
	return "{" + strings.Join(append(more, fmt.Sprintf(`"Effect":%q,"Action":%q,"Resource":"*"`, effect, action)), ",") + "}"
}

func about(principal string) string { return `"Principal":{"AWS":"` + principal + `"}` }

func provided(operator, key, value string) string {
	return fmt.Sprintf(`"Condition":{%q:{%q:%q}}`, operator, key, value)
}

// give replaces the inline policy of a user.
func (a actor) give(statements ...string) {
	a.w.t.Helper()
	user, _ := a.w.node.Identities().Key(a.key.ID)
	a.w.change(iam.PutUserPolicy{Account: user.Account, User: user.Name, Policy: "inline", Document: policyOf(strings.Join(statements, ","))})
}

// either posts json or query as the parameters, depending on the protocol.
func (a actor) either(to api, action, json, query string) response {
	a.w.t.Helper()
	if to == sqsJSON {
		return a.post(to, action, "{"+json+"}")
	}
	return a.post(to, action, query)
}

func (a actor) setQueuePolicy(to api, text string) response {
	return a.either(to, "SetQueueAttributes", fmt.Sprintf(`"QueueUrl":%q,"Attributes":{"Policy":%q}`, worldQueue, text),
		"QueueUrl="+worldQueue+"&Attribute.1.Name=Policy&Attribute.1.Value="+url.QueryEscape(text))
}

func (a actor) setTopicPolicy(text string) response {
	return a.call(snsQuery, "SetTopicAttributes", "TopicArn", worldTopic, "AttributeName", "Policy", "AttributeValue", text)
}

// queueSays replaces the policy of the queue q.
func (w *world) queueSays(statement string) {
	w.t.Helper()
	w.root.setQueuePolicy(sqsQuery, policyOf(statement)).expect(w.t, 200)
}

func (w *world) makeQueue(name string, pairs ...string) {
	w.t.Helper()
	w.root.call(sqsQuery, "CreateQueue", append(pairs, "QueueName", name)...).expect(w.t, 200)
}

// sendTo sends a message to a queue of account A. The body has characters that need escaping in both protocols.
func (a actor) sendTo(to api, queue string) response {
	return a.call(to, "SendMessage", "QueueUrl", "/"+accountA+"/"+queue, "MessageBody", "<m> & \"n\"")
}

func deadLettersTo(queue string) []string {
	return []string{"Attribute.1.Name", "RedrivePolicy", "Attribute.1.Value", `{"maxReceiveCount":1,"deadLetterTargetArn":"` + queuesOfA + queue + `"}`}
}

// playInWorlds runs each case once per SQS protocol, each time in a new world.
func playInWorlds(t *testing.T, cases map[string]func(*testing.T, *world, api)) {
	var all sync.WaitGroup // t.Parallel would limit concurrency, and a world mostly waits for its election
	defer all.Wait()
	for name, play := range cases {
		for _, to := range []api{sqsJSON, sqsQuery} {
			all.Go(func() { t.Run(name+"/"+to.name, func(t *testing.T) { play(t, newWorld(t), to) }) })
		}
	}
}

func TestDecisionCases(t *testing.T) {
	playInWorlds(t, map[string]func(*testing.T, *world, api){
		"32 and 33 no policy": func(t *testing.T, w *world, to api) {
			const who = "User: " + principalsOfA + "user/none is not authorized to perform: "
			for _, action := range []string{"SendMessage", "SendMessageBatch"} {
				w.none.try(to, action).expect(t, 403, "AccessDenied", who+"sqs:sendmessage on resource: "+queuesOfA+"q"+noIdentityAllow+"sqs:sendmessage action")
			}
			w.none.try(snsQuery, "Publish").expect(t, 403, "AuthorizationError", who+"SNS:Publish on resource: "+worldTopic+noIdentityAllow+"SNS:Publish action")
			w.none.sendTo(to, "nope").expect(t, 403, noIdentityAllow)
			w.full.sendTo(to, "nope").expect(t, 400, "does not exist")
		},
		"34 user or account": func(t *testing.T, w *world, to api) {
			w.queueSays(says("Allow", "sqs:SendMessage", about(principalsOfA+"user/none")))
			w.none.sendTo(to, "q").expect(t, 200)
			w.queueSays(says("Allow", "sqs:SendMessage", about(accountA)))
			w.none.sendTo(to, "q").expect(t, 403, noIdentityAllow)
		},
		"35 everybody, and SenderId": func(t *testing.T, w *world, to api) {
			w.queueSays(says("Allow", "sqs:SendMessage", `"Principal":"*"`))
			for id, sender := range map[string]actor{"anonymous": w.nobody, accountA: w.root, w.node.Identities().User(accountB, "b").ID: w.b} {
				sender.sendTo(to, "q").expect(t, 200)
				w.nobody.try(to, "ReceiveMessage").expect(t, 403, "Access to the resource")
				w.full.call(sqsQuery, "ReceiveMessage", "QueueUrl", "q", "AttributeName.1", "SenderId").expect(t, 200, "<Value>"+id+"<")
			}
		},
		"36 and 37 other account": func(t *testing.T, w *world, to api) {
			w.b.sendTo(to, "q").expect(t, 403, noResourceAllow)
			w.b.sendTo(to, "nope").expect(t, 403, noResourceAllow)
			w.queueSays(says("Allow", "sqs:SendMessage", about(accountB)))
			w.b.sendTo(to, "q").expect(t, 200)
			w.addUser(accountB, "bare").sendTo(to, "q").expect(t, 403, noIdentityAllow)
		},
		"39 deny of a user": func(t *testing.T, w *world, to api) {
			w.full.give(says("Deny", "sqs:DeleteMessage"))
			w.full.try(to, "DeleteMessageBatch").expect(t, 403, identityDeny)
		},
		"40 root repairs a policy": func(t *testing.T, w *world, to api) {
			w.queueSays(says("Deny", "*", about("*")))
			w.full.sendTo(to, "q").expect(t, 403, resourceDeny)
			w.root.sendTo(to, "q").expect(t, 403, resourceDeny)
			w.full.setQueuePolicy(to, "").expect(t, 403, resourceDeny)
			w.root.setQueuePolicy(to, "").expect(t, 200)
			w.full.sendTo(to, "q").expect(t, 200)
		},
		"41 NotPrincipal": func(t *testing.T, w *world, to api) {
			w.queueSays(says("Deny", "*", `"NotPrincipal":{"AWS":["`+principalsOfA+`root","`+principalsOfA+`user/full"]}`))
			w.full.sendTo(to, "q").expect(t, 200)
			w.addUser(accountA, "other", fullAccess...).sendTo(to, "q").expect(t, 403, resourceDeny)
		},
		"42 pattern in a principal": func(t *testing.T, w *world, to api) {
			text := policyOf(says("Allow", "*", about(principalsOfA+"user/*")))
			w.root.setQueuePolicy(to, text).expect(t, 400, "InvalidAttributeValue")
			w.root.setTopicPolicy(text).expect(t, 400, "InvalidParameter")
		},
		"43 variable": func(t *testing.T, w *world, to api) {
			ann := w.addUser(accountA, "ann")
			ann.give(`{"Effect":"Allow","Action":"sqs:*","Resource":"arn:aws:sqs:*:*:${aws:username}-*"}`)
			ann.call(to, "CreateQueue", "QueueName", "ann-1").expect(t, 200)
			ann.call(to, "CreateQueue", "QueueName", "bob-1").expect(t, 403)
		},
		"44 NotAction": func(t *testing.T, w *world, to api) {
			w.none.give(`{"Effect":"Allow","NotAction":"sqs:DeleteQueue","Resource":"*"}`)
			w.none.sendTo(to, "q").expect(t, 200)
			w.none.try(to, "DeleteQueue").expect(t, 403)
		},
		"45 tags": func(t *testing.T, w *world, to api) {
			w.change(iam.TagUser{Account: accountA, User: "none", Set: []iam.Tag{{Key: "team", Value: "red"}}})
			w.none.give(says("Allow", "sqs:*", provided("StringEquals", "aws:ResourceTag/team", "${aws:PrincipalTag/team}")))
			for team, status := range map[string]int{"red": 200, "blue": 403} {
				w.makeQueue(team, "Tag.1.Key", "team", "Tag.1.Value", team)
				w.none.sendTo(to, team).expect(t, status)
			}
			w.none.sendTo(to, "q").expect(t, 403)
		},
		"46 protocol": func(t *testing.T, w *world, _ api) {
			w.none.give(says("Allow", "sns:*", provided("StringEquals", "sns:Protocol", "https")))
			w.none.try(snsQuery, "Subscribe").expect(t, 403, "AuthorizationError")
			w.none.call(snsQuery, "DeleteTopic", "TopicArn", worldTopic, "Protocol", "https").expect(t, 403)
		},
		"47 creating with tags": func(t *testing.T, w *world, to api) {
			w.full.give(says("Deny", "*:Tag*"))
			w.full.try(to, "CreateQueue").expect(t, 403, "sqs:tagqueue")
			w.full.try(snsQuery, "CreateTopic").expect(t, 403, "SNS:TagResource")
			w.full.call(to, "GetQueueUrl", "QueueName", "new").expect(t, 400, "does not exist")
			w.full.call(to, "CreateQueue", "QueueName", "new").expect(t, 200)
		},
		"47 move task": func(t *testing.T, w *world, to api) {
			w.makeQueue("present", deadLettersTo("q")...)
			w.makeQueue("former", deadLettersTo("q")...)
			w.root.sendTo(to, "former")
			for range 2 {
				w.root.call(sqsQuery, "ReceiveMessage", "QueueUrl", "former", "VisibilityTimeout", "0")
			}
			w.root.post(sqsJSON, "SetQueueAttributes", `{"QueueUrl":"former","Attributes":{"RedrivePolicy":""}}`).expect(t, 200)
			for _, queue := range []string{queuesOfA + "present", queuesOfA + "former"} {
				w.full.give(`{"Effect":"Deny","Action":"sqs:SendMessage","Resource":"` + queue + `"}`)
				w.full.try(to, "StartMessageMoveTask").expect(t, 403, "sqs:sendmessage on resource: "+queue)
				w.full.call(to, "StartMessageMoveTask", "SourceArn", queuesOfA+"q", "DestinationArn", queue).expect(t, 403, queue)
			}
			for _, action := range []string{"sqs:receivemessage", "sqs:deletemessage", "sqs:getqueueattributes"} {
				w.full.give(says("Deny", action))
				w.full.try(to, "StartMessageMoveTask").expect(t, 403, action)
			}
			if r := w.full.try(to, "ListMessageMoveTasks").expect(t, 200); strings.Contains(r.body, "Status") {
				t.Errorf("a task has started: %s", r.body)
			}
			w.root.try(to, "StartMessageMoveTask").expect(t, 200)
		},
		"48 forwarded by a stranger": func(t *testing.T, w *world, to api) {
			w.none.give(says("Allow", "*", provided("IpAddress", "aws:SourceIp", "10.0.0.0/8")))
			w.none.proxy = func(r *http.Request) { r.Header.Set("X-Forwarded-For", "10.1.1.1") }
			w.none.sendTo(to, "q").expect(t, 403)
		},
		"49 lists and URLs": func(t *testing.T, w *world, to api) {
			w.queueSays(says("Allow", "*", about(accountB)))
			if r := w.b.call(to, "ListQueues").expect(t, 200); strings.Contains(r.body, accountA) {
				t.Errorf("got %s", r.body)
			}
			w.b.try(to, "GetQueueUrl").expect(t, 200, w.url+"/"+accountA+"/q")
		},
		"condition keys": func(t *testing.T, w *world, to api) {
			for _, c := range []struct {
				to                  api
				actions, key, value string
			}{
				{to, "SendMessage", "aws:SourceIp", "127.*"},
				{to, "SendMessage", "aws:SecureTransport", "false"},
				{to, "SendMessage", "aws:UserAgent", "Go-*"},
				{to, "SendMessage", "aws:CurrentTime", "????-??-??T??:??:??Z"},
				{to, "SendMessage", "aws:EpochTime", "??????????"},
				{to, "SendMessage", "aws:RequestedRegion", "us-east-1"},
				{to, "CreateQueue TagQueue", "aws:RequestTag/k", "v"},
				{to, "CreateQueue TagQueue UntagQueue", "aws:TagKeys", "k"},
				{snsQuery, "CreateTopic TagResource", "aws:RequestTag/k", "v"},
				{snsQuery, "Publish", "aws:ResourceTag/k", "v"},
				{snsQuery, "CreateTopic TagResource UntagResource", "aws:TagKeys", "k"},
				{snsQuery, "Subscribe", "sns:Protocol", "sqs"},
				{snsQuery, "Subscribe", "sns:Endpoint", queuesOfA + "q"},
			} {
				for operator, status := range map[string]int{"StringLike": 200, "StringNotLike": 403} {
					w.none.give(says("Allow", "*", provided(operator, c.key, c.value)))
					for action := range strings.FieldsSeq(c.actions) {
						if r := w.none.try(c.to, action); r.status != status {
							t.Errorf("%s if %s %s: got %s", action, c.key, operator, cmp.Or(r.body, "200"))
						}
					}
				}
			}
		},
	})
}

func TestSourceBehindTrustedProxies(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(_ *cluster.Config, c *httpapi.Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	w.none.give(says("Allow", "*", provided("IpAddress", "aws:SourceIp", "10.0.0.0/8")))
	for lines, status := range map[string]int{
		"10.1.1.1": 200, "10.1.1.1:4711": 200, "192.0.2.1, 10.1.1.1, 127.0.0.2": 200, "192.0.2.1\n10.1.1.1": 200,
		"": 403, "10.1.1.1, 192.0.2.1": 403, "10.1.1.1\n192.0.2.1": 403, "10.1.1.1, unknown": 403,
	} {
		w.none.proxy = func(r *http.Request) { r.Header["X-Forwarded-For"] = strings.Split(lines, "\n") }
		if r := w.none.sendTo(sqsJSON, "q"); r.status != status {
			t.Errorf("%q: got %d, want %d", lines, r.status, status)
		}
	}
}

func TestFunctionsServeTheClustersOwnAccount(t *testing.T) {
	function := httptest.NewServer(http.NotFoundHandler())
	defer function.Close()
	w := newWorld(t)
	w.do(raftfsm.SetSetting{Name: "lambda", Value: "pay=" + function.URL})
	subscribe := func(who actor, account string, status int) {
		who.call(snsQuery, "CreateTopic", "Name", "own").expect(t, 200)
		who.call(snsQuery, "Subscribe", "TopicArn", "arn:aws:sns:us-east-1:"+account+":own",
			"Protocol", "lambda", "Endpoint", "arn:aws:lambda:us-east-1:"+account+":function:pay").expect(t, status)
	}
	subscribe(w.full, accountA, 200)
	subscribe(w.b, accountB, 400)
}

// Earlier releases stored policies with a wildcard pattern in the principal.
func TestStoredPatternStillDenies(t *testing.T) {
	w := newWorld(t)
	text := policyOf(says("Deny", "*", about(principalsOfA+"user/*")))
	w.do(sqs.ReplacePolicy{Queue: sqs.QueueKey{Account: accountA, Name: "q"}, New: text})
	w.full.sendTo(sqsJSON, "q").expect(t, 403, resourceDeny)
	w.root.sendTo(sqsJSON, "q").expect(t, 200)
}
