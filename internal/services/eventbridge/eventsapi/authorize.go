package eventsapi

import (
	"errors"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetapi"
	"holdfast.internal/policy"
	"holdfast.internal/raftfsm"
)

// These authorization rules parse requests as the handlers do, but leave validation errors to the handlers.

// onSubject authorizes an action on the bus or rule that the request names.
func onSubject(r *awsapi.Request, action string) error {
	s, err := inputOf(r).subject()
	if err != nil || !r.Caller.Signed {
		return awsapi.OnNothing(r, action)
	}
	return r.AuthorizeResource(action, raftfsm.KeyOf(s.resourceID()), false)
}

// onAllBuses and onAllRules authorize a list operation against the ARN that ends in event-bus/* or rule/*.
func onAllBuses(r *awsapi.Request, action string) error {
	all := events.BusKey{Account: r.Caller.Account, Name: "*"}
	return r.Authorize(action, &policy.Resource{ARN: all.ARN(r.Settings.ARNs()), Account: r.Caller.Account}, nil)
}

func onAllRules(r *awsapi.Request, action string) error {
	all := events.RuleKey{Bus: events.BusKey{Account: r.Caller.Account, Name: events.DefaultBus}, Name: "*"}
	return r.Authorize(action, &policy.Resource{ARN: all.ARN(r.Settings.ARNs()), Account: r.Caller.Account}, nil)
}

// mayCreate authorizes creating a bus or rule. It also requires events:TagResource if the request has tags.
func mayCreate(r *awsapi.Request, action string) error {
	if err := mayTag(r, action); err != nil || len(inputOf(r).Tags()) == 0 {
		return err
	}
	return onSubject(r, "events:TagResource")
}

func mayTag(r *awsapi.Request, action string) error {
	r.NoteTags(inputOf(r).Tags())
	return onSubject(r, action)
}

func mayUntag(r *awsapi.Request, action string) error {
	r.NoteTagKeys(inputOf(r).TagKeys())
	return onSubject(r, action)
}

func mayPutRule(r *awsapi.Request, action string) error {
	r.NoteEntry(patternKeys(inputOf(r).Text("EventPattern", 0, maxPattern)))
	if err := mayCreate(r, action); err != nil || readState(inputOf(r)) == events.Disabled {
		return err
	}
	return checkFunctionTargets(r)
}

func mayEnableRule(r *awsapi.Request, action string) error {
	if err := onSubject(r, action); err != nil {
		return err
	}
	return checkFunctionTargets(r)
}

// checkFunctionTargets prevents accounts other than the cluster's own from enabling a rule with a target that is not
// their own function, which could have been added before access control was enforced.
func checkFunctionTargets(r *awsapi.Request) error {
	s, err := inputOf(r).subject()
	if err != nil || r.Caller.Account == r.Settings.Account {
		return nil
	}
	found, err := r.Inspect(events.GetRule(s))
	if _, missing := errors.AsType[*events.Error](err); missing {
		return nil
	}
	if err != nil {
		return err
	}
	for _, t := range found.Result.(events.Rule).Targets {
		if !t.IsFunction() {
			continue
		}
		if err := targetapi.Authorize(r, t.Spec, forwardedEvent); err != nil {
			return err
		}
		if !t.HonorsDeny { // it would reach the cluster's function of that name once the account had none
			return awsapi.AccessDenied.With("The function target " + t.ID + " was written before functions belonged to accounts. " +
				"Write it again with PutTargets, and then enable the rule.")
		}
	}
	return nil
}

// forwardedEvent represents, for authorization, any event that a rule may send to a bus. The rule's pattern can change
// later, so it has values that match no allowlist of sources or detail types.
var forwardedEvent = targetapi.Event{Source: "*", DetailType: "*", Forwarded: true}

// mayPutTargets authorizes PutTargets. It also requires permission to pass each target's role or else to send to its
// destination, and to send to its dead-letter queue, because the caller's permissions are not checked at delivery time.
func mayPutTargets(r *awsapi.Request, action string) error {
	c, err := readPutTargets(inputOf(r))
	if err != nil {
		return awsapi.OnNothing(r, action)
	}
	var arns []string
	for _, t := range c.Targets {
		arns = append(arns, r.Settings.Partition.Normalize(t.ARN))
	}
	r.NoteList("events:targetarn", arns)
	if err := onSubject(r, action); err != nil {
		return err
	}
	if err := bindTargets(r, &c); err != nil {
		return err
	}
	for _, t := range c.Targets {
		if err := targetapi.Authorize(r, t.Spec, forwardedEvent); err != nil {
			return err
		}
	}
	return nil
}
