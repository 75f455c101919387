package snsapi

import (
	"crypto/rand"
	"errors"
	"strings"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sns"
)

var subscriptionList = wire.List{Query: "Subscriptions", Member: "member"}

func subscribe(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if err != nil {
		return err
	}
	name, _ := r.In.Text("Protocol")
	endpoint, _ := r.In.Text("Endpoint")
	pairs, _ := r.In.TextMap(topicAttributes)
	returned, _ := r.In.Text("ReturnSubscriptionArn")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	protocol := sns.ParseProtocol(name)
	if protocol == 0 {
		return refuseTo(r, topic, sns.UnknownProtocol(name))
	}
	validateEndpoint, check := sns.ValidateEndpoint, sns.Subscribe.Check
	if r.Importing() {
		validateEndpoint, check = sns.ValidateImportedEndpoint, sns.Subscribe.CheckImported
	}
	if refusal := validateEndpoint(topic, protocol, endpoint); refusal != nil {
		return refuseTo(r, topic, refusal)
	}
	if protocol == sns.Lambda {
		if err := checkFunction(r, topic, endpoint); err != nil {
			return err
		}
	}
	c := sns.Subscribe{
		Topic: topic, Subscription: r.Config.NewID(), Protocol: protocol, Endpoint: endpoint,
		Attributes: asAttributes(pairs), Principal: r.Caller.ARN(r.Settings.Partition), Owner: r.Caller.Account,
		Token: newToken(),
	}
	if refusal := check(c); refusal != nil {
		return refuseTo(r, topic, refusal)
	}
	done, err := awsapi.Do[sns.SubscribeResult](r, c)
	if err != nil {
		return err
	}
	if done.Pending && !strings.EqualFold(returned, "true") {
		r.Out.Text("SubscriptionArn", "pending confirmation")
		return nil
	}
	r.Out.Text("SubscriptionArn", subscriptionARN(r, topic, done.Subscription))
	return nil
}

// checkFunction rejects a function that the caller cannot subscribe. Its policy is checked before each delivery instead,
// because clients add permissions and subscriptions concurrently.
func checkFunction(r *request, topic sns.TopicKey, arn string) error {
	switch f, err := awsapi.FindFunction(r, arn); {
	case err != nil:
		return err
	case f.Foreign():
		return refuseTo(r, topic, sns.Invalid(sns.ReasonForeignFunction, r.Caller.Account))
	case !f.HasURL() || r.Enforced() && !r.Caller.Signed:
		return refuseTo(r, topic, sns.Invalid(sns.ReasonUnknownFunction, f.Name))
	}
	return nil
}

func subscriptionARN(r *request, topic sns.TopicKey, id sns.SubscriptionID) string {
	return string(sns.AppendSubscriptionARN(nil, topicARN(r, topic), id))
}

// leastToken is the minimum length of a confirmation token, in hexadecimal digits.
const leastToken = 64

func newToken() (token sns.Token) {
	_, _ = rand.Read(token[:]) // crypto/rand.Read never fails
	return token
}

// isToken reports whether text has the format of a confirmation token.
func isToken(text string) bool {
	return len(text) >= leastToken && strings.Trim(text, "0123456789abcdef") == ""
}

// confirmSubscription also accepts unsigned requests, which come from links. A malformed ARN gets the same error as an
// ARN in another region (AWS recordings test_sns_confirm_subscription_wrong_token,
// test_subscribe_external_http_endpoint).
func confirmSubscription(r *request) error {
	token, _ := r.In.Text("Token")
	asked, _ := r.In.Text("AuthenticateOnUnsubscribe")
	text, given := r.In.Text("TopicArn")
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	topic, ok := topicOf(r, text)
	switch {
	case !given:
		return sns.Invalid(sns.ReasonMissingParameter, "TopicArn")
	case !ok:
		return sns.Invalid(sns.ReasonBadParameter, "Topic")
	case !isToken(token) && r.Caller.Signed:
		return sns.Invalid(sns.ReasonMalformedToken)
	case !isToken(token):
		return sns.Invalid(sns.ReasonBadParameter, "Token")
	}
	done, err := awsapi.Do[sns.ConfirmSubscriptionResult](r, sns.ConfirmSubscription{
		Topic: topic, Token: sns.ParseToken(token), Signed: r.Caller.Signed, AuthenticateOnUnsubscribe: strings.EqualFold(asked, "true"),
	})
	if err != nil {
		return err
	}
	r.Out.Text("SubscriptionArn", subscriptionARN(r, done.Topic, done.Subscription))
	return nil
}

// unsubscribe also accepts unsigned requests, which come from links. Because anyone could have opened the link, the
// endpoint is notified and can restore the subscription. If the subscription disallows links, an unsigned API call can
// still remove it while access is open.
func unsubscribe(r *request) error {
	topic, id, err := subscriptionParameter(r)
	if err != nil {
		return err
	}
	var c sns.Command = sns.Unsubscribe{Topic: topic, Subscription: id, Signed: r.Caller.Signed}
	if !r.Caller.Signed && r.Settings.Version >= 2 {
		c = sns.UnsubscribeByLink{Topic: topic, Subscription: id, Token: newToken()}
	}
	_, err = awsapi.Do[any](r, c)
	if rejected, ok := errors.AsType[*sns.Error](err); !ok || rejected.Reason != sns.ReasonUnsubscribeUnsigned || !r.IsOpenCall() {
		return err
	}
	if err := mayManage(r, topic, id, subscriptionARN(r, topic, id)); err != nil {
		return err
	}
	_, err = awsapi.Do[any](r, sns.Unsubscribe{Topic: topic, Subscription: id, Signed: true})
	return err
}

func listSubscriptions(r *request) error {
	after, err := readPlace(r, subscriptionsScope)
	if err != nil {
		return err
	}
	listed, err := awsapi.Do[sns.ListSubscriptionsResult](r, sns.ListSubscriptions{Account: r.Caller.Account, After: after, Limit: sns.MaxPage})
	if err != nil {
		return err
	}
	writeSubscriptions(r, &listed, subscriptionsScope)
	return nil
}

func listSubscriptionsByTopic(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if err != nil {
		return err
	}
	scope := subscriptionsScope + "\x00" + topic.Account + "\x00" + topic.Name
	after, err := readPlace(r, scope)
	if err != nil {
		return err
	}
	listed, err := awsapi.Do[sns.ListSubscriptionsResult](r, sns.ListSubscriptionsByTopic{Topic: topic, After: after, Limit: sns.MaxPage})
	if err != nil {
		return err
	}
	writeSubscriptions(r, &listed, scope)
	return nil
}

// readPlace decodes NextToken into the position after which a listing of subscriptions resumes.
func readPlace(r *request, scope string) (sns.SubscriptionPlace, error) {
	text, err := readToken(r, scope)
	if err != nil || text == "" {
		return sns.SubscriptionPlace{}, err
	}
	parts := strings.SplitN(text, "\x00", 5)
	if len(parts) != 5 {
		return sns.SubscriptionPlace{}, sns.Invalid(sns.ReasonBadParameter, "NextToken")
	}
	id, ok := sns.ParseSubscriptionID(parts[3])
	if !ok {
		return sns.SubscriptionPlace{}, sns.Invalid(sns.ReasonBadParameter, "NextToken")
	}
	return sns.SubscriptionPlace{
		Topic: sns.TopicKey{Account: parts[0], Name: parts[1]}, Protocol: sns.ParseProtocol(parts[2]), Subscription: id, Endpoint: parts[4],
	}, nil
}

// placeText encodes a listing position in the format that readPlace decodes.
func placeText(p sns.SubscriptionPlace) string {
	return strings.Join([]string{p.Topic.Account, p.Topic.Name, p.Protocol.String(), p.Subscription.String(), p.Endpoint}, "\x00")
}

func writeSubscriptions(r *request, listed *sns.ListSubscriptionsResult, scope string) {
	r.Out.OpenList(subscriptionList)
	for _, s := range listed.Subscriptions {
		arn := "PendingConfirmation"
		if !s.Pending {
			arn = subscriptionARN(r, s.Topic, s.Subscription)
		}
		r.Out.OpenStruct(subscriptionList)
		r.Out.Text("SubscriptionArn", arn)
		r.Out.Text("Owner", s.Owner)
		r.Out.Text("Protocol", s.Protocol.String())
		r.Out.Text("Endpoint", sns.MaskedEndpoint(s.Protocol, s.Endpoint))
		r.Out.Text("TopicArn", topicARN(r, s.Topic))
		r.Out.CloseStruct(subscriptionList)
	}
	r.Out.CloseList(subscriptionList)
	if listed.More {
		last := listed.Subscriptions[len(listed.Subscriptions)-1]
		r.Out.Text("NextToken", awsapi.PageToken(scope, placeText(sns.PlaceOf(last))))
	}
}

// ownSubscription returns a subscription's attributes if the caller owns it. The topic's owner may list and remove
// other accounts' subscriptions, but not read or set their attributes (SNS API reference, SetSubscriptionAttributes).
// An operator on the admin port is exempt, since the operator can act as any account.
func ownSubscription(r *request, topic sns.TopicKey, id sns.SubscriptionID) (sns.GetSubscriptionAttributesResult, error) {
	found, err := awsapi.Do[sns.GetSubscriptionAttributesResult](r, sns.GetSubscriptionAttributes{Topic: topic, Subscription: id})
	operator := r.InProcess() && r.Caller.User == nil
	if err == nil && found.Owner != r.Caller.Account && !operator {
		err = shapeOf(sns.AuthorizationError).With("Not authorized to access this subscription")
	}
	return found, err
}

func getSubscriptionAttributes(r *request) error {
	topic, id, err := subscriptionParameter(r)
	if err != nil {
		return err
	}
	found, err := ownSubscription(r, topic, id)
	if err != nil {
		return err
	}
	writeSNSAttributes(r, sns.SubscriptionAttributesIn(r.Settings.ARNs(), r.Settings.HTTPPolicy, found))
	return nil
}

func setSubscriptionAttributes(r *request) error {
	topic, id, err := subscriptionParameter(r)
	if err != nil {
		return err
	}
	a, given, err := readAttribute(r)
	if err != nil {
		return err
	}
	found, err := ownSubscription(r, topic, id)
	if err != nil {
		return err
	}
	c := sns.SetSubscriptionAttributes{Topic: topic, Subscription: id, Attribute: a, Reset: !given}
	if refusal := c.Check(found); refusal != nil {
		return refusal
	}
	_, err = awsapi.Do[any](r, c)
	return err
}
