package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	awssns "github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsclient"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

var (
	newEndpointFields = []field{
		{Name: "Protocol", Label: "Protocol", Kind: choiceField, Parameter: true, Default: "sqs", Choices: []choice{
			{"sqs", "SQS"}, {"https", "HTTPS"}, {"http", "HTTP"}, {"email", "Email"}, {"email-json", "Email-JSON"}, {"lambda", "Lambda"},
		}},
		{
			Name: "Endpoint", Label: "Endpoint", Kind: queueField, Parameter: true, Required: true,
			Help: "A queue name or ARN, URL, email address or function ARN, depending on the protocol.",
		},
	}
	fixedEndpointFields = []field{
		{Name: "Protocol", Label: "Protocol", Parameter: true, ReadOnly: true}, {Name: "Endpoint", Label: "Endpoint", Parameter: true, ReadOnly: true},
	}
)

func subscriptionGroups(endpoint []field) []fieldGroup {
	return []fieldGroup{
		{Legend: "Details", Fields: endpoint},
		{Legend: "Delivery", Fields: []field{
			{
				Name: "DeadLetterQueue", Label: "Dead-letter queue", Kind: queueField, Parameter: true, Aliases: deadLetterAliases,
				Help: "Optional. Receives messages that cannot be delivered.",
			},
			{Name: "RawMessageDelivery", Label: "Enable raw message delivery", Kind: checkboxField, Help: "Omits the JSON envelope (SQS and HTTP/S only)."},
			{
				Name: "AllowTopic", Label: "Allow the topic in queue policies", Kind: checkboxField, Parameter: true, Default: "true",
				Help: "Where needed, lets the topic send to the queues that you enter here.",
			},
		}},
		{Legend: "Subscription filter policy", Fields: []field{
			{Name: "FilterPolicyScope", Label: "Filter policy scope", Kind: choiceField, Default: "MessageAttributes", Choices: []choice{
				{"MessageAttributes", "Message attributes"}, {"MessageBody", "Message body"},
			}},
			{Name: "FilterPolicy", Label: "Filter policy", Kind: documentField, Help: `Optional JSON, for example {"kind": ["order"]}.`},
		}},
		{Legend: "Retries", Folded: true, Fields: []field{deliveryPolicyField}},
	}
}

func (v *request) subscribeButton(t shownTopic) action {
	return action{Label: "Create subscription", Path: t.Path + "/subscribe", Denied: v.mayCall("sns:Subscribe", t.subject())}
}

func createSubscription(v *request) error {
	t, err := v.topic()
	if err != nil {
		return err
	}
	f := formBehind(v.subscribeButton(t), "Create subscription to "+t.Name, t.Account, t.crumbs())
	f.Groups = subscriptionGroups(newEndpointFields)
	f.load(v, nil)
	return f.serve(v, func(a *api) (string, error) {
		protocol, endpoint := f.value("Protocol"), f.value("Endpoint")
		if protocol == "sqs" {
			if arn, _ := arns.Parse(a.destinationARN("", endpoint)); arn.Service != "sqs" && !sqs.ValidQueueName(endpoint) {
				return "", f.reject("Endpoint",
					"the protocol SQS needs a queue name, URL or ARN as the endpoint; for a webhook URL, email address or function, choose the matching protocol")
			}
			endpoint = a.queueARN(endpoint)
			if err := v.prepareQueue(a, f, endpoint, t.ARN); err != nil {
				return "", f.blame("Endpoint", err)
			}
		}
		attributes, err := v.changedSubscriptionAttributes(a, f, t.ARN)
		if err != nil {
			return "", err
		}
		done, err := a.SNS.Subscribe(v.httpRequest.Context(), &awssns.SubscribeInput{TopicArn: &t.ARN, Protocol: &protocol, Endpoint: &endpoint, Attributes: attributes})
		switch {
		case err != nil:
			return "", err
		case done.SubscriptionArn == nil || !admin.IsSubscriptionARN(*done.SubscriptionArn):
			return donePath("subscription", "pending", t.subject()), nil
		}
		return donePath("subscription", "created", t.subject()), nil
	})
}

func editSubscription(v *request) error {
	t, sub, err := v.subscription()
	if err != nil {
		return err
	}
	arn, button := t.ARN+":"+sub.ID, action{Label: "Edit", Denied: v.mayCall("sns:SetSubscriptionAttributes", t.subject())}
	f := formBehind(button, "Edit subscription to "+t.Name, t.Account, t.crumbs())
	f.Groups = subscriptionGroups(fixedEndpointFields)
	current, err := v.readToShow(v.api(t.Account), func(ctx context.Context, a *api) (awsObject, error) { return a.subscriptionValues(ctx, arn) })
	if err != nil {
		return err
	}
	f.load(v, memberAs[map[string]string](current))
	return f.serve(v, func(a *api) (string, error) {
		attributes, err := v.changedSubscriptionAttributes(a, f, t.ARN)
		if err != nil || len(attributes) == 0 {
			return donePath("subscription", "unchanged", t.subject()), err
		}
		order, err := planFilterChange(f, attributes)
		if err != nil {
			return "", err
		}
		for _, name := range append(order, "RawMessageDelivery", "DeliveryPolicy", "RedrivePolicy") {
			value, changed := attributes[name]
			if !changed {
				continue
			}
			input := &awssns.SetSubscriptionAttributesInput{SubscriptionArn: &arn, AttributeName: &name}
			if value != "" { // omitting the value resets the attribute
				input.AttributeValue = &value
			}
			if _, err := a.SNS.SetSubscriptionAttributes(v.httpRequest.Context(), input); err != nil {
				return "", err
			}
			f.applied(name)
		}
		return donePath("subscription", "updated", t.subject()), nil
	})
}

// planFilterChange returns the order in which to set the filter policy and its scope, and adds the scope to the
// attributes if needed. A policy in the wrong scope filters out messages that the subscription should receive.
func planFilterChange(f *resourceForm, attributes map[string]string) ([]string, error) {
	const policy, scope = "FilterPolicy", "FilterPolicyScope"
	// Set the scope first for nested keys, which only the MessageBody scope allows. Also set it first when there was no
	// policy, because SNS keeps the scope of a removed policy but does not report it.
	scopeFirst := attributes[scope] == "MessageBody" || f.Original[policy] == ""
	if !scopeFirst || sns.EmptyFilterPolicy(attributes[policy]) {
		return []string{policy, scope}, nil
	}
	attributes[scope] = f.value(scope)
	wanted := sns.MessageAttributesScope
	if attributes[scope] == "MessageBody" {
		wanted = sns.MessageBodyScope
	}
	// Validate the new policy now. If SNS rejected it later, the old policy would be left with the new scope.
	_, err := sns.ParseFilterPolicy(attributes[policy], wanted)
	if invalid, ok := errors.AsType[*sns.Error](err); ok {
		return nil, f.reject(policy, "%s", awsclient.WithoutPosition(words.SNS(invalid)))
	}
	return []string{scope, policy}, nil
}

// subscriptionValues reads a subscription's current attributes as values for the edit form.
func (a *api) subscriptionValues(ctx context.Context, arn string) (awsObject, error) {
	got, err := a.SNS.GetSubscriptionAttributes(ctx, &awssns.GetSubscriptionAttributesInput{SubscriptionArn: &arn})
	if err != nil {
		return nil, err
	}
	var redrive struct{ DeadLetterTargetARN string }
	if json.Unmarshal([]byte(got.Attributes["RedrivePolicy"]), &redrive) == nil {
		got.Attributes["DeadLetterQueue"] = strings.TrimPrefix(redrive.DeadLetterTargetARN, a.QueueARN(""))
	}
	return memberAs[awsObject](got.Attributes), nil
}

// changedSubscriptionAttributes returns the edited attributes and calls prepareQueue for a new dead-letter queue.
func (v *request) changedSubscriptionAttributes(a *api, f *resourceForm, topicARN string) (map[string]string, error) {
	attributes := f.differences(f.Groups, f.Original)
	if !f.changed("DeadLetterQueue") {
		return attributes, nil
	}
	attributes["RedrivePolicy"] = ""
	if f.value("DeadLetterQueue") == "" {
		return attributes, nil
	}
	target := a.queueARN(f.value("DeadLetterQueue"))
	attributes["RedrivePolicy"] = jsonObject("deadLetterTargetArn", target)
	return attributes, f.blame("DeadLetterQueue", v.prepareQueue(a, f, target, topicARN))
}

// prepareQueue checks that a queue exists, which SNS does not check, and allows the topic to send to it. It runs before
// the subscription changes, so that no message is rejected in between.
func (v *request) prepareQueue(a *api, f *resourceForm, queueARN, topicARN string) error {
	name, own := a.queueName(queueARN)
	if !own || f.value("AllowTopic") != "true" || f.Denied != nil { // a denied form must not change the queue's policy
		return nil
	}
	allowed, err := a.PrepareQueue(v.httpRequest.Context(), name, topicARN)
	if len(allowed) > 0 {
		f.Applied = append(f.Applied, "the access policy of queue "+name)
	}
	if err != nil {
		problem := a.routeError(err)
		problem.Text = fmt.Sprintf("queue %s: %v", name, awsclient.Cause(err))
		return problem
	}
	return nil
}
