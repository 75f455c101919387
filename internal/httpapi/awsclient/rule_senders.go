package awsclient

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/aws/smithy-go"

	"holdfast.internal/internal/pure/arns"
)

// rulesSendingTo returns the ARNs of the account's EventBridge rules whose deliveries to a queue depend
// on its policy. It finds none if the cluster has no EventBridge, or the caller may not list rules.
func (c *Clients) rulesSendingTo(ctx context.Context, queue string) (ruleARNs []string, err error) {
	if c.noEventBridge.Load() {
		return nil, nil
	}
	type bus struct{ Name, Arn string }
	buses, err := listAll[bus](ctx, c, "ListEventBuses", "EventBuses", map[string]any{})
	if api, ok := errors.AsType[smithy.APIError](err); ok && api.ErrorMessage() == OlderState {
		c.noEventBridge.Store(true)
		return nil, nil
	}
	if err != nil {
		return nil, unlessHidden(err)
	}
	for _, b := range buses {
		rules, err := listAll[string](ctx, c, "ListRuleNamesByTarget", "RuleNames", map[string]any{"EventBusName": b.Name, "TargetArn": c.QueueARN(queue)})
		if unlessHidden(err) != nil {
			return nil, err
		}
		prefix := strings.Replace(strings.TrimSuffix(b.Arn, "/default"), ":event-bus", ":rule", 1) // a rule's ARN omits the default bus
		for _, name := range rules {
			type target struct{ Arn, RoleArn string }
			targets, err := listAll[target](ctx, c, "ListTargetsByRule", "Targets", map[string]any{"EventBusName": b.Name, "Rule": name})
			if unlessHidden(err) != nil {
				return nil, err
			}
			if slices.ContainsFunc(targets, func(t target) bool { return t.RoleArn == "" && c.IsQueue(t.Arn, queue) }) {
				ruleARNs = append(ruleARNs, prefix+"/"+name)
			}
		}
	}
	return ruleARNs, nil
}

// unlessHidden returns err, or nil if err means that the resource is missing, unsupported or forbidden.
func unlessHidden(err error) error {
	if port, ok := errors.AsType[*PortError](err); ok && (port.Text == OlderNode || port.Status == http.StatusForbidden) {
		return nil
	}
	if api, ok := errors.AsType[smithy.APIError](err); ok && slices.Contains([]string{"AccessDeniedException", "ResourceNotFoundException"}, api.ErrorCode()) {
		return nil
	}
	return err
}

// listAll calls a paginated EventBridge action and concatenates the named list member of all pages.
func listAll[T any](ctx context.Context, c *Clients, action, member string, request map[string]any) (all []T, err error) {
	for {
		var (
			page  map[string]json.RawMessage
			items []T
		)
		if err := c.EventBridge(ctx, action, request, &page); err != nil {
			return nil, err
		}
		if err := json.Unmarshal(page[member], &items); err != nil {
			return nil, err
		}
		if all, request["NextToken"] = append(all, items...), page["NextToken"]; page["NextToken"] == nil {
			return all, nil
		}
	}
}

func isRule(arn string) bool {
	parsed, _ := arns.Parse(arn)
	return parsed.Service == "events"
}

// policyAllowingRules returns a new queue policy that allows the given rules to send to the queue.
func policyAllowingRules(queueARN string, ruleARNs []string) string {
	queue, _ := json.Marshal(queueARN) // marshaling strings cannot fail
	rules, _ := json.Marshal(sortedSet(ruleARNs))
	return `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"Service":"events.amazonaws.com"},"Action":"sqs:SendMessage",` +
		`"Resource":` + string(queue) + `,"Condition":{"ArnEquals":{"aws:SourceArn":` + string(rules) + `}}}]}`
}
