package httpapi_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi"
	"holdfast.internal/sns"
)

// signedSNS is an Authorization header as SDKs send it to SNS.
const signedSNS = "AWS4-HMAC-SHA256 Credential=any/20260101/us-east-1/sns/aws4_request, SignedHeaders=host, Signature=00"

// sns calls an action of SNS.
func (e *endpoint) sns(form string) response {
	e.t.Helper()
	return e.query("Version=2010-03-31&"+form, "Authorization", signedSNS)
}

const (
	ordersARN = "arn:aws:sns:us-east-1:000000000000:orders"
	hook      = "&Protocol=http&Endpoint=http://example.com/hook"
)

// pending creates a topic with a subscription that is pending confirmation, and returns the subscription's token and
// ARN.
func pending(t *testing.T) (e *endpoint, token, subscription string) {
	t.Helper()
	e = serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	r := e.sns("Action=Subscribe&ReturnSubscriptionArn=true&TopicArn=" + ordersARN + hook)
	subscribed, _ := e.broker.last().(sns.Subscribe)
	subscription = string(sns.AppendSubscriptionARN(nil, ordersARN, subscribed.Subscription))
	if !strings.Contains(r.body, "<SubscriptionArn>"+subscription+"</SubscriptionArn>") || subscribed.Token == (sns.Token{}) {
		t.Fatalf("got %d %s after %+v, want its ARN and a token", r.status, r.body, subscribed)
	}
	return e, subscribed.Token.String(), subscription
}

// attribute returns the value of a subscription attribute.
func (e *endpoint) attribute(subscription, name string) string {
	e.t.Helper()
	r := e.sns("Action=GetSubscriptionAttributes&SubscriptionArn=" + subscription)
	_, rest, _ := strings.Cut(r.body, "<key>"+name+"</key><value>")
	value, _, _ := strings.Cut(rest, "</value>")
	return value
}

// Cases C37, C39, C40: a confirmation link works without a version or signature, and the topic name in it is ignored
// (AWS recording test_sns_confirm_subscription_wrong_token).
func TestConfirmByLink(t *testing.T) {
	e, token, subscription := pending(t)
	if got := e.attribute(subscription, "PendingConfirmation"); got != "true" {
		t.Errorf("got pending %q, want true", got)
	}
	for range 2 { // confirming is idempotent
		r := e.do("GET", "/?Action=ConfirmSubscription&TopicArn="+ordersARN+"-other&Token="+token, nil)
		if r.status != 200 || !strings.Contains(r.body, subscription) {
			t.Errorf("got %d %s", r.status, r.body)
		}
	}
	if got := e.attribute(subscription, "PendingConfirmation") + e.attribute(subscription, "ConfirmationWasAuthenticated"); got != "falsefalse" {
		t.Errorf("got pending and authenticated %s, want neither", got)
	}
	if r := e.do("GET", "/?Action=Unsubscribe&SubscriptionArn="+subscription, nil); r.status != 200 {
		t.Errorf("unsubscribe: got %d %s", r.status, r.body)
	}
	if r := e.sns("Action=GetSubscriptionAttributes&SubscriptionArn=" + subscription); r.status != 404 {
		t.Errorf("got %d %s, want no subscription", r.status, r.body)
	}
}

// Case C39: a subscription confirmed with AuthenticateOnUnsubscribe cannot be confirmed or deleted by an unsigned link.
func TestAuthenticatedConfirmation(t *testing.T) {
	e, token, subscription := pending(t)
	r := e.sns("Action=ConfirmSubscription&AuthenticateOnUnsubscribe=true&TopicArn=" + ordersARN + "&Token=" + token)
	if r.status != 200 || e.attribute(subscription, "ConfirmationWasAuthenticated") != "true" {
		t.Errorf("got %d %s", r.status, r.body)
	}
	for _, link := range []string{"ConfirmSubscription&TopicArn=" + ordersARN + "&Token=" + token, "Unsubscribe&SubscriptionArn=" + subscription} {
		if r := e.do("GET", "/?Action="+link, nil); r.status != 403 || !strings.Contains(r.body, "<Code>AuthorizationError</Code>") {
			t.Errorf("%.20s: got %d %s, want AuthorizationError", link, r.status, r.body)
		}
	}
	if r := e.sns("Action=Unsubscribe&SubscriptionArn=" + subscription); r.status != 200 {
		t.Errorf("got %d %s", r.status, r.body)
	}
}

// Other accounts can use a topic only if its policy allows them to.
func TestOtherAccounts(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	other := strings.Replace(signedSNS, "any", "111122223333", 1)
	publish := func() response {
		return e.query("Version=2010-03-31&Action=Publish&Message=m&TopicArn="+ordersARN, "Authorization", other)
	}
	const refusal = "User: arn:aws:iam::111122223333:root is not authorized to perform: SNS:Publish on resource: " + ordersARN
	if r := publish(); r.status != 403 || !strings.Contains(r.body, refusal) {
		t.Errorf("got %d %s, want %s", r.status, r.body, refusal)
	}
	e.sns("Action=AddPermission&Label=L&AWSAccountId.member.1=111122223333&ActionName.member.1=Publish&TopicArn=" + ordersARN)
	if r := publish(); r.status != 200 {
		t.Errorf("with permission: got %d %s", r.status, r.body)
	}
	e.sns("Action=RemovePermission&Label=L&TopicArn=" + ordersARN)
	if r := publish(); r.status != 403 {
		t.Errorf("without permission: got %d %s", r.status, r.body)
	}
	if r := e.query("Version=2010-03-31&Action=ListTopics", "Authorization", other); strings.Contains(r.body, "orders") {
		t.Errorf("got %s, want no topic", r.body)
	}
	if r := e.query("Version=2010-03-31&Action=ListTagsForResource&ResourceArn="+ordersARN, "Authorization", other); r.status != 403 {
		t.Errorf("tags: got %d %s, want 403", r.status, r.body)
	}
}

// Server-side failures are returned in the SNS error format, and report whether the request may have been applied.
func TestSNSFaults(t *testing.T) {
	broker := newStateBroker()
	e := serve(t, broker, httpapi.Config{})
	for _, c := range []struct {
		fault   error
		status  int
		code    string
		outcome string
	}{
		{cluster.ErrNoLeader, 503, "ServiceUnavailable", "not-applied"},
		{cluster.ErrOutcomeUnknown, 503, "ServiceUnavailable", "unknown"},
		{cluster.ErrOverloaded, 400, "Throttling", "not-applied"},
		{fmt.Errorf("disk on fire"), 500, "InternalError", "unknown"},
		{&sns.Error{Code: sns.InternalError, Reason: "x"}, 500, "InternalError", "unknown"}, // returned when a publish panics
	} {
		broker.fault = c.fault
		r := e.sns("Action=CreateTopic&Name=orders")
		party := "Receiver"
		if c.status < 500 {
			party = "Sender"
		}
		want := `<ErrorResponse xmlns="http://sns.amazonaws.com/doc/2010-03-31/"><Error><Type>` + party + `</Type><Code>` + c.code + `</Code>`
		if r.status != c.status || !strings.Contains(r.body, want) || r.header["x-holdfast-outcome"] != c.outcome {
			t.Errorf("%v: got %d %q %s, want %d %q %s", c.fault, r.status, r.header["x-holdfast-outcome"], r.body, c.status, c.outcome, want)
		}
		if strings.Contains(r.body, "on fire") {
			t.Errorf("the client is told %s", r.body)
		}
	}
}

// A malformed form returns an error and does not cause a panic.
func TestUnreadableSNS(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	for form, code := range map[string]string{
		"Action=Publish&TopicArn.1=x":              "MalformedQueryString",
		"Action=CreateTopic&Name.member.1=x":       "MalformedQueryString",
		"Action=UntagResource&TagKeys.member.1.x=": "",
		"Action=Publish&Message=m&TopicArn=" + ordersARN +
			"&MessageAttributes.entry.1.Name=a&MessageAttributes.entry.1.Value.DataType=Binary&MessageAttributes.entry.1.Value.BinaryValue=%3F": "MalformedQueryString",
	} {
		if r := e.sns(form); r.status != 400 || !strings.Contains(r.body, "<Code>"+code) {
			t.Errorf("%s: got %d %s, want %s", form, r.status, r.body, code)
		}
	}
}

// An error uses the format of the service that the client addressed, SNS or SQS, however malformed the request is.
func TestSpoiltForms(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{MaxBody: 100_000})
	const sns, sqs = `xmlns="http://sns.amazonaws.com/doc/2010-03-31/"`, `xmlns="http://queue.amazonaws.com/doc/2012-11-05/"`
	signedSQS := strings.Replace(signedSNS, "/sns/", "/sqs/", 1)
	large := "Action=Publish&Message=" + strings.Repeat("x", 100_000)
	for _, c := range []struct {
		form, signature string
		namespace       string
		status          int
		code            string
	}{
		{"Message=%&Action=Publish&Version=2010-03-31", "", sns, 400, "MalformedQueryString"},
		{"Message=%&Action=Publish", "", sns, 400, "MalformedQueryString"},
		{"Message=%FF&Action=AddPermission", signedSNS, sns, 400, "MalformedQueryString"},
		{"Message=%", signedSNS, sns, 400, "MalformedQueryString"},
		{"Action=%", signedSNS, sns, 400, "MalformedQueryString"},
		{"", signedSNS, sns, 400, "MissingAction"},
		{"Action=Bogus", signedSNS, sns, 400, "InvalidAction"},
		{large, signedSNS, sns, 413, "RequestEntityTooLarge"},
		{"Message=%&Action=SendMessage", "", sqs, 400, "MalformedInput"},
		{"Message=%&Version=2012-11-05", signedSNS, sqs, 400, "MalformedInput"},
		{"Message=%", signedSQS, sqs, 400, "MalformedInput"},
		{"Action=Bogus", signedSQS, sqs, 400, "InvalidAction"},
		{large, signedSQS, sqs, 413, "RequestEntityTooLarge"},
	} {
		r := e.query(c.form, "Authorization", c.signature)
		if r.status != c.status || !strings.Contains(r.body, c.namespace) || !strings.Contains(r.body, "<Code>"+c.code+"</Code>") {
			t.Errorf("%.50s: got %d %s, want %d %s", c.form, r.status, r.body, c.status, c.code)
		}
	}
	r := e.query("Action=Publish", "Authorization", signedSNS, "Content-Encoding", "gzip")
	if r.status != 415 || !strings.Contains(r.body, sns) || !strings.Contains(r.body, "<Code>UnsupportedMediaType</Code>") {
		t.Errorf("gzip: got %d %s", r.status, r.body)
	}
}

// DeleteTopic is idempotent in the caller's own account. For another account, it must not reveal whether the topic
// exists.
func TestDeleteTopicOfOthers(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	other := strings.Replace(signedSNS, "any", "111122223333", 1)
	const refusal = "is not authorized to perform: SNS:DeleteTopic on resource: "
	for _, name := range []string{"orders", "absent"} {
		arn := strings.Replace(ordersARN, "orders", name, 1)
		r := e.query("Version=2010-03-31&Action=DeleteTopic&TopicArn="+arn, "Authorization", other)
		if r.status != 403 || !strings.Contains(r.body, "<Code>AuthorizationError</Code>") || !strings.Contains(r.body, refusal+arn) {
			t.Errorf("%s: got %d %s", name, r.status, r.body)
		}
	}
	for arn, status := range map[string]int{
		strings.Replace(ordersARN, "orders", "absent", 1):         200,
		strings.Replace(ordersARN, "us-east-1", "us-west-2", 1):   400,
		strings.Replace(ordersARN, "000000000000", "11112222", 1): 400,
	} {
		r := e.sns("Action=DeleteTopic&TopicArn=" + arn)
		if r.status != status || status == 400 && !strings.Contains(r.body, "<Message>Invalid parameter: TopicArn</Message>") {
			t.Errorf("%s: got %d %s, want %d", arn, r.status, r.body, status)
		}
	}
	e.sns("Action=AddPermission&Label=L&AWSAccountId.member.1=111122223333&ActionName.member.1=DeleteTopic&TopicArn=" + ordersARN)
	if r := e.query("Version=2010-03-31&Action=DeleteTopic&TopicArn="+ordersARN, "Authorization", other); r.status != 200 {
		t.Errorf("with permission: got %d %s", r.status, r.body)
	}
}

// An account that subscribes to another account's topic can manage that subscription, but a third account cannot.
func TestSubscriptionOfAnotherAccount(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	e.sns("Action=AddPermission&Label=L&AWSAccountId.member.1=111122223333&ActionName.member.1=Subscribe&TopicArn=" + ordersARN)
	as := func(account, form string) response {
		return e.query("Version=2010-03-31&"+form, "Authorization", strings.Replace(signedSNS, "any", account, 1))
	}
	const owner, third = "111122223333", "444455556666"
	r := as(owner, "Action=Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:111122223333:q&TopicArn="+ordersARN)
	_, rest, _ := strings.Cut(r.body, "<SubscriptionArn>")
	arn, _, _ := strings.Cut(rest, "<")
	for _, form := range []string{
		"GetSubscriptionAttributes&SubscriptionArn=",
		"SetSubscriptionAttributes&AttributeName=RawMessageDelivery&AttributeValue=true&SubscriptionArn=",
		"Unsubscribe&SubscriptionArn=",
	} {
		if r := as(third, "Action="+form+arn); r.status != 403 || !strings.Contains(r.body, "is not authorized to perform: SNS:") {
			t.Errorf("%.20s of a third account: got %d %s", form, r.status, r.body)
		}
		if r := as(owner, "Action="+form+arn); r.status != 200 {
			t.Errorf("%.20s: got %d %s", form, r.status, r.body)
		}
	}
	if r := as(owner, "Action=Unsubscribe&SubscriptionArn="+arn); r.status != 403 {
		t.Errorf("of one that is gone: got %d %s, want 403", r.status, r.body)
	}
	e.broker.fault = cluster.ErrNoLeader
	if r := as(owner, "Action=Unsubscribe&SubscriptionArn="+arn); r.status != 503 {
		t.Errorf("without a leader: got %d %s, want 503", r.status, r.body)
	}
}

// The password in an endpoint URL is masked in every response.
func TestMaskedPassword(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	r := e.sns("Action=Subscribe&ReturnSubscriptionArn=true&Protocol=http&Endpoint=http://me:secret%2540@example.com/a@b&TopicArn=" + ordersARN)
	_, rest, _ := strings.Cut(r.body, "<SubscriptionArn>")
	arn, _, _ := strings.Cut(rest, "<")
	for _, form := range []string{"GetSubscriptionAttributes&SubscriptionArn=" + arn, "ListSubscriptions", "ListSubscriptionsByTopic&TopicArn=" + ordersARN} {
		if r := e.sns("Action=" + form); !strings.Contains(r.body, ">http://me:****@example.com/a@b<") {
			t.Errorf("%.20s: got %s", form, r.body)
		}
	}
}

// ListSubscriptions returns the subscriptions that the caller created, rather than those on the caller's topics.
func TestListSubscriptionsByOwner(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	e.sns("Action=AddPermission&Label=L&AWSAccountId.member.1=111122223333&ActionName.member.1=Subscribe&TopicArn=" + ordersARN)
	e.sns("Action=Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:own&TopicArn=" + ordersARN)
	other := strings.Replace(signedSNS, "any", "111122223333", 1)
	as := func(form string) response { return e.query("Version=2010-03-31&"+form, "Authorization", other) }
	as("Action=Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:111122223333:foreign&TopicArn=" + ordersARN)
	const own, foreign = ":own</Endpoint>", ":foreign</Endpoint>"
	if r := e.sns("Action=ListSubscriptions"); !strings.Contains(r.body, own) || strings.Contains(r.body, foreign) {
		t.Errorf("the topic's account: got %s", r.body)
	}
	if r := as("Action=ListSubscriptions"); strings.Contains(r.body, own) || !strings.Contains(r.body, foreign) {
		t.Errorf("the other account: got %s", r.body)
	}
	if r := e.sns("Action=ListSubscriptionsByTopic&TopicArn=" + ordersARN); !strings.Contains(r.body, own) || !strings.Contains(r.body, foreign) {
		t.Errorf("the topic: got %s", r.body)
	}
}

// A NextToken must not reveal the password in an endpoint URL.
func TestNoPasswordInTokens(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	const subscriptions = 250
	for i := range subscriptions {
		e.sns(fmt.Sprintf("Action=Subscribe&Protocol=http&Endpoint=http://me:secret%03d@example.com/&TopicArn=%s", i, ordersARN))
	}
	for _, action := range []string{"ListSubscriptions", "ListSubscriptionsByTopic&TopicArn=" + ordersARN} {
		seen := 0
		for token, pages := "", 0; pages == 0 || token != ""; pages++ {
			r := e.sns("Action=" + action + "&NextToken=" + url.QueryEscape(token))
			if r.status != 200 {
				t.Fatalf("%s: got %d %s", action, r.status, r.body)
			}
			seen += strings.Count(r.body, ">http://me:****@example.com/<")
			_, rest, _ := strings.Cut(r.body, "<NextToken>")
			token, _, _ = strings.Cut(rest, "<")
			if text, err := base64.StdEncoding.DecodeString(token); err != nil || strings.Contains(string(text), "secret") {
				t.Errorf("%s: got the token %q, %v", action, text, err)
			}
		}
		if seen != subscriptions {
			t.Errorf("%s: got %d subscriptions, want %d", action, seen, subscriptions)
		}
	}
}

// Stored parameters have length limits, and names too long to refer to a real resource are rejected.
func TestLongSNSParameters(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	long := strings.Repeat("x", 10_000)
	for form, message := range map[string]string{
		"Subscribe&Protocol=http&Endpoint=http://example.com/" + long:                "Invalid parameter: Unreachable Endpoint",
		"Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:" + long: "Invalid parameter: SQS endpoint ARN",
		"SetTopicAttributes&AttributeName=KmsMasterKeyId&AttributeValue=" + long:     "Invalid parameter: KmsMasterKeyId: must be at most 2048 characters long",
		"SetTopicAttributes&AttributeName=SQSFailureFeedbackRoleArn&AttributeValue=" + long: "Invalid parameter: SQSFailureFeedbackRoleArn: " +
			"must be at most 2048 characters long",
		"Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:q&Attributes.entry.1.key=SubscriptionRoleArn&Attributes.entry.1.value=" + long: "Invalid parameter: " +
			"Attributes Reason: SubscriptionRoleArn: must be at most 2048 characters long",
		"Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:q&Attributes.entry.1.key=RedrivePolicy&Attributes.entry.1.value=" +
			`{"deadLetterTargetArn":"arn:aws:sqs:us-east-1:000000000000:` + long + `"}`: "Invalid parameter: Attributes Reason: RedrivePolicy: deadLetterTargetArn is an invalid arn",
	} {
		if r := e.sns("Action=" + form + "&TopicArn=" + ordersARN); !strings.Contains(r.body, "<Message>"+message+"</Message>") {
			t.Errorf("%.60s: got %.300s, want %s", form, r.body, message)
		}
	}
}

// An error message states the problem, and quotes at most a few kilobytes of the invalid value.
func TestLongValuesInErrors(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.json("CreateQueue", `{"QueueName":"q"}`)
	e.sns("Action=CreateTopic&Name=orders")
	subscribed := e.sns("Action=Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:q&TopicArn=" + ordersARN)
	_, rest, _ := strings.Cut(subscribed.body, "<SubscriptionArn>")
	arn, _, _ := strings.Cut(rest, "<")
	long := strings.Repeat("ä", 50_000)
	check := func(what string, r response, ends ...string) {
		t.Helper()
		if r.status >= 500 || r.status == 200 && !strings.Contains(r.body, "Failed") || len(r.body) > 6000 {
			t.Errorf("%s: got %d and %d bytes", what, r.status, len(r.body))
		}
		for _, end := range ends {
			if !strings.Contains(r.body, end) {
				t.Errorf("%s: got %s, want %s", what, r.body, end)
			}
		}
		if !utf8.ValidString(r.body) {
			t.Errorf("%s: got what is no text", what)
		}
	}
	for form, end := range map[string]string{
		"Subscribe&Protocol=" + long + "&TopicArn=" + ordersARN:                                                                      "does not support this protocol string: ä",
		"Subscribe&Protocol=sms&Endpoint=" + long + "&TopicArn=" + ordersARN:                                                         "Invalid SMS endpoint: ä",
		"SetSubscriptionAttributes&SubscriptionArn=" + arn + "&AttributeName=RawMessageDelivery&AttributeValue=" + long:              "Invalid value [ä",
		"SetSubscriptionAttributes&SubscriptionArn=" + arn + `&AttributeName=FilterPolicy&AttributeValue={"k":[{"` + long + `":1}]}`: "Unrecognized match type ä",
		"Publish&PhoneNumber=" + long:           "ä is not valid to publish to",
		long:                                    "for version 2010-03-31",
		"TagResource&Tags.member.1.Key=" + long: "Member must have length less than or equal to 128",
		"Publish&Message=m&TopicArn=" + ordersARN + "&MessageAttributes.entry.1.Value.DataType=" + long + "&MessageAttributes.entry.1.Name=a":  "supported type prefixes",
		"PublishBatch&TopicArn=" + ordersARN + "&PublishBatchRequestEntries.member.1.Message=m&PublishBatchRequestEntries.member.1.Id=" + long: "impermissible character: ä",
	} {
		check(form[:20], e.sns("Action="+form), end)
	}
	check("handle", e.json("DeleteMessage", `{"QueueUrl":"q","ReceiptHandle":"`+long+`"}`), "The input receipt handle", "is not a valid receipt handle.")
	check("handles", e.json("DeleteMessageBatch", `{"QueueUrl":"q","Entries":[{"Id":"a","ReceiptHandle":"`+long+`"}]}`), "is not a valid receipt handle.")
	check("redrive", e.json("SetQueueAttributes", `{"QueueUrl":"q","Attributes":{"RedrivePolicy":"{\"maxReceiveCount\":\"`+long[:12_000]+`\"}"}}`), "deadLetterTargetArn")
	check("action", e.query("Action="+long), "is not valid for this endpoint.")
	// Sessions store the state machine's results, so the state machine's own error must be short too.
	set := sns.SetSubscriptionAttributes{Topic: sns.TopicKey{Account: "000000000000", Name: "orders"}}
	set.Subscription, _ = sns.ParseSubscriptionID(arn[len(arn)-36:])
	set.Attribute = sns.Attribute{Name: sns.FilterPolicyScope, Value: long}
	if o, err := e.broker.Do(t.Context(), set); err != nil || o.Err == nil || len(o.Err.Error()) > 5000 {
		t.Errorf("got %v, %d bytes", err, len(fmt.Sprint(o.Err)))
	}
}

// A request with more list or map entries than allowed gets a client error.
func TestManySNSParameters(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	e.sns("Action=CreateTopic&Name=orders")
	many := func(pattern string) string {
		var b strings.Builder
		for i := range 300 {
			b.WriteString("&" + strings.ReplaceAll(pattern, "#", fmt.Sprint(i+1)))
		}
		return b.String()
	}
	topic := "&TopicArn=" + ordersARN
	const queue = "&Protocol=sqs&Endpoint=arn:aws:sqs:us-east-1:000000000000:q"
	for form, want := range map[string]string{
		"CreateTopic&Name=other" + many("Tags.member.#.Key=k#&Tags.member.#.Value=v"):                                                                                         "<Code>TagLimitExceeded</Code>",
		"TagResource&ResourceArn=" + ordersARN + many("Tags.member.#.Key=k#&Tags.member.#.Value=v"):                                                                           "<Code>TagLimitExceeded</Code>",
		"UntagResource&ResourceArn=" + ordersARN + many("TagKeys.member.#=k#"):                                                                                                "<UntagResourceResult",
		"CreateTopic&Name=other" + many("Attributes.entry.#.key=k#&Attributes.entry.#.value=v"):                                                                               "<Code>InvalidParameter</Code>",
		"Subscribe" + queue + topic + many("Attributes.entry.#.key=k#&Attributes.entry.#.value=v"):                                                                            "<Code>InvalidParameter</Code>",
		"SetSMSAttributes" + many("attributes.entry.#.key=k#&attributes.entry.#.value=v"):                                                                                     "<Code>InvalidParameter</Code>",
		"PublishBatch" + topic + many("PublishBatchRequestEntries.member.#.Id=#&PublishBatchRequestEntries.member.#.Message=m"):                                               "<Code>TooManyEntriesInBatchRequest</Code>",
		"Publish&Message=m" + topic + many("MessageAttributes.entry.#.Name=k#&MessageAttributes.entry.#.Value.DataType=String&MessageAttributes.entry.#.Value.StringValue=v"): "<MessageId>",
		"SetSMSAttributes&attributes.entry.1.key=UsageReportS3Bucket&attributes.entry.1.value=" + strings.Repeat("x", 3000):                                                   "<Message>UsageReportS3Bucket is invalid</Message>",
		"CreateTopic&Name=" + strings.Repeat("x", 3000):                                                                                                                       "<Message>Invalid parameter: Topic Name</Message>",
		"DeleteTopic&TopicArn=" + ordersARN + strings.Repeat("x", 3000):                                                                                                       "<DeleteTopicResponse",
	} {
		if r := e.sns("Action=" + form); r.status >= 500 || !strings.Contains(r.body, want) {
			t.Errorf("%.60s: got %d %.300s, want %s", form, r.status, r.body, want)
		}
	}
}

// An empty tag key gets the generic validation error that AWS returns.
func TestEmptyTagKey(t *testing.T) {
	e := serve(t, newStateBroker(), httpapi.Config{})
	const want = "1 validation error detected: Value &apos;&apos; at &apos;tags.1.member.key&apos; failed to satisfy constraint: " +
		"Member must have length greater than or equal to 1"
	r := e.sns("Action=CreateTopic&Name=orders&Tags.member.1.Key=&Tags.member.1.Value=v")
	if r.status != 400 || !strings.Contains(strings.ReplaceAll(r.body, "'", "&apos;"), "<Message>"+want+"</Message>") {
		t.Errorf("got %d %s", r.status, r.body)
	}
}

// ConfirmSubscription does not need the correct topic ARN, but does need a well-formed ARN in this region (AWS
// recording test_subscribe_external_http_endpoint).
func TestConfirmBrokenARN(t *testing.T) {
	e, token, _ := pending(t)
	for arn, rest := range map[string]string{
		"x": "</Message>", "arn:aws:sns:us-east-1": "</Message>",
		"arn:aws:sns:us-west-2:000000000000:orders": " (The request uses region us-west-2,",
	} {
		r := e.do("GET", "/?Action=ConfirmSubscription&TopicArn="+arn+"&Token="+token, nil)
		if r.status != 400 || !strings.Contains(r.body, "<Message>Invalid parameter: Topic"+rest) {
			t.Errorf("%s: got %d %s", arn, r.status, r.body)
		}
	}
}
