package resources

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	awssns "github.com/aws/aws-sdk-go-v2/service/sns"

	"holdfast.internal/sns"
)

// pendingARN is what a list shows in place of the ARN of a subscription that is not confirmed.
const pendingARN = "PendingConfirmation"

// endpoint identifies a subscription of a topic. The address is masked, because the API hides passwords in URLs.
type endpoint struct{ protocol, masked string }

// endpointOf returns the key of a subscription. Like deliveries, it ignores the partition of an ARN.
func (a *applier) endpointOf(protocol, masked string) endpoint {
	return endpoint{protocol, a.Scope.Partition.Normalize(masked)}
}

func (a *applier) applySubscription(ctx context.Context, s *subscription, o *outcome) error {
	want := maps.Clone(s.attributes)
	err := cmp.Or(requireApplied(a.topics[s.topic], "topic", s.topic), requireApplied(a.queues[s.queue], "queue", s.queue), a.requireFunction(s.function))
	if d := s.deadLetter; d != nil {
		want[redriveAttribute] = d.policy(a.QueueARN(d.queue))
		err = cmp.Or(err, requireApplied(a.queues[d.queue], "queue", d.queue))
	}
	if err != nil {
		return err
	}
	existing, err := a.subscribed[s.topic]()
	if err != nil {
		return err
	}
	address := s.endpointIn(a.Scope, a.Account)
	switch arn := existing[a.endpointOf(s.protocol.String(), sns.MaskedEndpoint(s.protocol, address))]; arn {
	case "":
		if !a.DryRun {
			_, err = a.SNS.Subscribe(ctx, &awssns.SubscribeInput{
				TopicArn: aws.String(a.TopicARN(s.topic)), Protocol: aws.String(s.protocol.String()), Endpoint: &address,
				Attributes: withoutEmpty(want),
			})
		}
		o.created = err == nil
	case pendingARN: // subscribing again would send another confirmation request at every start
		o.warning = "the endpoint has not confirmed the subscription yet, so its attributes were not compared"
	default:
		err = a.updateSubscription(ctx, arn, o, want)
	}
	o.done = err == nil
	return err
}

func (a *applier) updateSubscription(ctx context.Context, arn string, o *outcome, want map[string]string) error {
	if len(want) == 0 {
		return nil
	}
	have, err := a.subscriptionAttributes(ctx, arn)
	if err != nil {
		return err
	}
	const filter, scope = string(sns.FilterPolicyAttribute), string(sns.FilterPolicyScope)
	if wanted, declared := want[filter]; wanted == "" && (declared || have[filter] == "") {
		delete(want, scope) // the API hides the scope while there is no filter policy
	}
	found := differences(have, want)
	// A nested filter policy is valid only with the scope MessageBody. found is sorted by name, so the policy is set
	// before the scope. A change to MessageBody needs the opposite order.
	if want[scope] == "MessageBody" {
		slices.Reverse(found)
	}
	for _, d := range found {
		err := a.write(o, []Difference{d}, func() error {
			_, err := a.SNS.SetSubscriptionAttributes(ctx, &awssns.SetSubscriptionAttributesInput{
				SubscriptionArn: &arn, AttributeName: &d.Name, AttributeValue: aws.String(wireValue(d)),
			})
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) subscriptionAttributes(ctx context.Context, arn string) (map[string]string, error) {
	out, err := a.SNS.GetSubscriptionAttributes(ctx, &awssns.GetSubscriptionAttributesInput{SubscriptionArn: &arn})
	if err != nil {
		return nil, err
	}
	return out.Attributes, nil
}

// listSubscriptions returns the ARNs of a topic's subscriptions.
func (a *applier) listSubscriptions(ctx context.Context, topic string) (map[endpoint]string, error) {
	arns := map[endpoint]string{}
	if o := a.topics[topic]; a.DryRun && o != nil && o.created {
		return arns, nil
	}
	input := &awssns.ListSubscriptionsByTopicInput{TopicArn: aws.String(a.TopicARN(topic))}
	for pages := awssns.NewListSubscriptionsByTopicPaginator(a.SNS, input); pages.HasMorePages(); {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, s := range page.Subscriptions {
			arns[a.endpointOf(aws.ToString(s.Protocol), aws.ToString(s.Endpoint))] = aws.ToString(s.SubscriptionArn)
		}
	}
	return arns, nil
}
