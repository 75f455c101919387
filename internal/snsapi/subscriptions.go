package httpapi

import (
	"crypto/rand"
	"errors"
	"strings"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/sns"
)

var subscriptionList = wire.List{Query: "Subscriptions", Member: "member"}

func subscribe(r *request) error {
	topic, err := r.topicParameter("TopicArn")
	if err != nil {
		return err
	}
	name, _ := r.in.Text("Protocol")
	endpoint, _ := r.in.Text("Endpoint")
	pairs, _ := r.in.TextMap(topicAttributes)
	returned, _ := r.in.Text("ReturnSubscriptionArn")
	if err := r.in.Err(); err != nil {
		return malformed(err)
	}
	protocol := sns.ParseProtocol(name)
	if protocol == 0 {
		return r.refuseTo(topic, sns.UnknownProtocol(name))
	}
	validateEndpoint, check := sns.ValidateEndpoint, sns.Subscribe.Check
	if r.importing() {
		validateEndpoint, check = sns.ValidateImportedEndpoint, sns.Subscribe.CheckImported
	}
	if refusal := validateEndpoint(topic, protocol, endpoint); refusal != nil {
		return r.refuseTo(topic, refusal)
	}
	if protocol == sns.Lambda && !hasFunction(r.functions(), endpoint) {
		function, _ := sns.FunctionName(endpoint)
		return r.refuseTo(topic, sns.Invalid(sns.ReasonUnknownFunction, function))
	}
	c := sns.Subscribe{
		Topic: topic, Subscription: r.server.config.NewID(), Protocol: protocol, Endpoint: endpoint,
		Attributes: asAttributes(pairs), Principal: r.caller.arn(r.settings.Partition), Owner: r.caller.account,
		Token: newToken(),
	}
	if refusal := check(c); refusal != nil {
		return r.refuseTo(topic, refusal)
	}
	done, err := do[sns.SubscribeResult](r, c)
	if err != nil {
		return err
	}
	if done.Pending && !strings.EqualFold(returned, "true") {
		r.out.Text("SubscriptionArn", "pending confirmation")
		return nil
	}
	r.out.Text("SubscriptionArn", r.subscriptionARN(topic, done.Subscription))
	return nil
}

// functions is the setting lambda as far as the caller may use it. A function has no policy
// and confirms nothing, so while access is enforced it serves the cluster's own account alone.
func (r *request) functions() string {
	if r.enforced() && (!r.caller.signed || r.caller.account != r.settings.Account) {
		return ""
	}
	return r.settings.Delivery.Functions
}

// hasFunction reports whether the setting lambda has a URL for the function of an ARN,
// or for its version or alias.
func hasFunction(setting, arn string) bool {
	_, qualified, _ := strings.Cut(arn, ":function:")
	for item := range strings.SplitSeq(setting, ",") {
		if name, _, _ := strings.Cut(item, "="); qualified == name || strings.HasPrefix(qualified, name+":") {
			return true
		}
	}
	return false
}

func (r *request) subscriptionARN(topic sns.TopicKey, id sns.SubscriptionID) string {
	return string(sns.AppendSubscriptionARN(nil, r.topicARN(topic), id))
}

// leastToken is how many hexadecimal digits every token has.
const leastToken = 64

func newToken() (token sns.Token) {
	_, _ = rand.Read(token[:]) // never fails
	return token
}

// isToken reports whether a text has the shape of a token.
func isToken(text string) bool {
	return len(text) >= leastToken && strings.Trim(text, "0123456789abcdef") == ""
}

// confirmSubscription may come unsigned, from a link. What is no ARN is refused as
// one of another region is (AWS recordings test_sns_confirm_subscription_wrong_token,
// test_subscribe_external_http_endpoint).
func confirmSubscription(r *request) error {
	token, _ := r.in.Text("Token")
	asked, _ := r.in.Text("AuthenticateOnUnsubscribe")
	text, given := r.in.Text("TopicArn")
	if err := r.in.Err(); err != nil {
		return malformed(err)
	}
	topic, ok := r.topicOf(text)
	switch {
	case !given:
		return sns.Invalid(sns.ReasonMissingParameter, "TopicArn")
	case !ok:
		return sns.Invalid(sns.ReasonBadParameter, "Topic")
	case !isToken(token) && r.caller.signed:
		return sns.Invalid(sns.ReasonMalformedToken)
	case !isToken(token):
		return sns.Invalid(sns.ReasonBadParameter, "Token")
	}
	done, err := do[sns.ConfirmSubscriptionResult](r, sns.ConfirmSubscription{
		Topic: topic, Token: sns.ParseToken(token), Signed: r.caller.signed, AuthenticateOnUnsubscribe: strings.EqualFold(asked, "true"),
	})
	if err != nil {
		return err
	}
	r.out.Text("SubscriptionArn", r.subscriptionARN(done.Topic, done.Subscription))
	return nil
}

// unsubscribe may come unsigned, from a link. Anybody may have opened that, so the
// endpoint is told, and can restore the subscription. If the subscription disallows links,
// an unsigned API call can still remove it while access is open.
func unsubscribe(r *request) error {
	topic, id, err := r.subscriptionParameter()
	if err != nil {
		return err
	}
	var c sns.Command = sns.Unsubscribe{Topic: topic, Subscription: id, Signed: r.caller.signed}
	if !r.caller.signed && r.settings.Version >= 2 {
		c = sns.UnsubscribeByLink{Topic: topic, Subscription: id, Token: newToken()}
	}
	_, err = do[any](r, c)
	if rejected, ok := errors.AsType[*sns.Error](err); !ok || rejected.Reason != sns.ReasonUnsubscribeUnsigned || !r.isOpenCall() {
		return err
	}
	if err := r.mayManage(topic, id, r.subscriptionARN(topic, id)); err != nil {
		return err
	}
	_, err = do[any](r, sns.Unsubscribe{Topic: topic, Subscription: id, Signed: true})
	return err
}

func listSubscriptions(r *request) error {
	after, err := r.readPlace(subscriptionsScope)
	if err != nil {
		return err
	}
	listed, err := do[sns.ListSubscriptionsResult](r, sns.ListSubscriptions{Account: r.caller.account, After: after, Limit: sns.MaxPage})
	if err != nil {
		return err
	}
	r.writeSubscriptions(&listed, subscriptionsScope)
	return nil
}

func listSubscriptionsByTopic(r *request) error {
	topic, err := r.topicParameter("TopicArn")
	if err != nil {
		return err
	}
	scope := subscriptionsScope + "\x00" + topic.Account + "\x00" + topic.Name
	after, err := r.readPlace(scope)
	if err != nil {
		return err
	}
	listed, err := do[sns.ListSubscriptionsResult](r, sns.ListSubscriptionsByTopic{Topic: topic, After: after, Limit: sns.MaxPage})
	if err != nil {
		return err
	}
	r.writeSubscriptions(&listed, scope)
	return nil
}

// readPlace reads what a list of subscriptions goes on behind.
func (r *request) readPlace(scope string) (sns.SubscriptionPlace, error) {
	text, err := r.readToken(scope)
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

// placeText is what readPlace reads.
func placeText(p sns.SubscriptionPlace) string {
	return strings.Join([]string{p.Topic.Account, p.Topic.Name, p.Protocol.String(), p.Subscription.String(), p.Endpoint}, "\x00")
}

func (r *request) writeSubscriptions(listed *sns.ListSubscriptionsResult, scope string) {
	r.out.OpenList(subscriptionList)
	for _, s := range listed.Subscriptions {
		arn := "PendingConfirmation"
		if !s.Pending {
			arn = r.subscriptionARN(s.Topic, s.Subscription)
		}
		r.out.OpenStruct(subscriptionList)
		r.out.Text("SubscriptionArn", arn)
		r.out.Text("Owner", s.Owner)
		r.out.Text("Protocol", s.Protocol.String())
		r.out.Text("Endpoint", sns.MaskedEndpoint(s.Protocol, s.Endpoint))
		r.out.Text("TopicArn", r.topicARN(s.Topic))
		r.out.CloseStruct(subscriptionList)
	}
	r.out.CloseList(subscriptionList)
	if listed.More {
		last := listed.Subscriptions[len(listed.Subscriptions)-1]
		r.out.Text("NextToken", pageToken(scope, placeText(sns.PlaceOf(last))))
	}
}

// ownSubscription reads a subscription for its owner. The topic's owner may list and remove the
// subscriptions of other accounts, but not read or set their attributes (SNS API reference,
// SetSubscriptionAttributes). An operator on the admin port may, since it can act as any account.
func (r *request) ownSubscription(topic sns.TopicKey, id sns.SubscriptionID) (sns.GetSubscriptionAttributesResult, error) {
	found, err := do[sns.GetSubscriptionAttributesResult](r, sns.GetSubscriptionAttributes{Topic: topic, Subscription: id})
	operator := r.call != nil && r.caller.user == nil
	if err == nil && found.Owner != r.caller.account && !operator {
		err = &snsWireError{Code: sns.AuthorizationError, Message: "Not authorized to access this subscription"}
	}
	return found, err
}

func getSubscriptionAttributes(r *request) error {
	topic, id, err := r.subscriptionParameter()
	if err != nil {
		return err
	}
	found, err := r.ownSubscription(topic, id)
	if err != nil {
		return err
	}
	r.writeSNSAttributes(sns.SubscriptionAttributesIn(r.settings.ARNs(), r.settings.HTTPPolicy, found))
	return nil
}

func setSubscriptionAttributes(r *request) error {
	topic, id, err := r.subscriptionParameter()
	if err != nil {
		return err
	}
	a, given, err := r.readAttribute()
	if err != nil {
		return err
	}
	found, err := r.ownSubscription(topic, id)
	if err != nil {
		return err
	}
	c := sns.SetSubscriptionAttributes{Topic: topic, Subscription: id, Attribute: a, Reset: !given}
	if refusal := c.Check(found); refusal != nil {
		return refusal
	}
	_, err = do[any](r, c)
	return err
}
