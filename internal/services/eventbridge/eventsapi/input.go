package eventsapi

import (
	"cmp"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/services/eventbridge/events"
	"holdfast.internal/internal/services/eventbridge/targetapi"
)

// Maximum lengths from AWS's API model, in characters.
const (
	maxBusName     = 256
	maxName        = 64 // applies to rule names and target IDs
	maxARN         = 1600
	maxDescription = 512
)

var (
	busNamePattern = awsshape.MustPattern(`[/\.\-_A-Za-z0-9]+`)
	namePattern    = awsshape.MustPattern(`[\.\-_A-Za-z0-9]+`)
)

// input is a request's members, plus the context needed to validate them without the cluster state.
type input struct {
	awsshape.Input
	action  string
	scope   arns.Scope
	account string
}

func inputOf(r *awsapi.Request) input {
	return input{awsshape.Read(r.In, errValidation), r.Action.Name, r.Settings.ARNs(), r.Caller.Account}
}

// subject is the bus or rule that a request names. Name is empty for a bus.
type subject struct{ events.RuleKey }

func (s subject) isBus() bool { return s.Name == "" }

func (s subject) resourceID() fsm.ResourceID {
	if s.isBus() {
		return s.Bus.ResourceID()
	}
	return s.ResourceID()
}

// subject returns the bus or rule that the request names, or zero if the action has none. The handler, authorization,
// error messages and audit log all use it, so that they cannot disagree. The error includes in.Err, so handlers call
// subject after reading their other members.
func (in input) subject() (s subject, err error) {
	switch in.action {
	case "CreateEventBus", "DeleteEventBus":
		in.Require("Name")
		fallthrough
	case "UpdateEventBus":
		s.Bus, err = in.busKey(in.Matching("Name", 1, maxBusName, busNamePattern))
	case "DescribeEventBus":
		s.Bus, err = in.bus("Name")
	case "ListRules", "ListRuleNamesByTarget":
		s.Bus, err = in.bus("EventBusName")
	case "PutRule", "DescribeRule", "EnableRule", "DisableRule", "DeleteRule":
		s.RuleKey, err = in.rule("Name")
	case "PutTargets", "RemoveTargets", "ListTargetsByRule":
		s.RuleKey, err = in.rule("Rule")
	case "TagResource", "UntagResource", "ListTagsForResource":
		s, err = in.taggedResource()
	}
	return s, cmp.Or(in.Err(), err)
}

func (in input) rule(member string) (events.RuleKey, error) {
	in.Require(member)
	name := in.Matching(member, 1, maxName, namePattern)
	bus, err := in.bus("EventBusName")
	return events.RuleKey{Bus: bus, Name: name}, err
}

// bus reads a request member that holds the name or the ARN of a bus.
func (in input) bus(member string) (events.BusKey, error) {
	return in.busKey(in.Text(member, 1, maxARN))
}

// busKey parses the name or the ARN of a bus. Empty text means the default bus. The API model's ARN pattern is not
// applied, because it rejects some region names that a cluster may use.
func (in input) busKey(text string) (events.BusKey, error) {
	name := cmp.Or(text, events.DefaultBus)
	if a, isARN := arns.Parse(text); isARN && a.Service == events.Name && strings.HasPrefix(a.Resource, "event-bus/") {
		if err := in.checkOwn(a.Region, a.Account); err != nil {
			return events.BusKey{}, err
		}
		name = strings.TrimPrefix(a.Resource, "event-bus/")
	}
	if !isBusName(name) {
		return events.BusKey{}, validationError("%s is not the name or the ARN of an event bus.", text)
	}
	return events.BusKey{Account: in.account, Name: name}, nil
}

func isBusName(name string) bool { return len(name) <= maxBusName && busNamePattern.Matches(name) }

func (in input) checkOwn(region, account string) error {
	switch {
	case region != in.scope.Region:
		return targetapi.Unsupported("An event bus in another region", "The cluster's region is "+in.scope.Region+".")
	case account != in.account:
		return targetapi.Unsupported("An event bus in another account", otherAccountHint)
	}
	return nil
}

// taggedResource reads an ARN that ends in event-bus/BUS, rule/BUS/RULE or, for the default bus, rule/RULE.
func (in input) taggedResource() (subject, error) {
	in.Require("ResourceARN")
	a, _ := arns.Parse(in.Text("ResourceARN", 1, maxARN))
	kind, bus, _ := strings.Cut(a.Resource, "/")
	rule, valid := "", kind == "event-bus"
	if kind == "rule" {
		if i := strings.LastIndexByte(bus, '/'); i >= 0 {
			bus, rule = bus[:i], bus[i+1:]
		} else {
			bus, rule = events.DefaultBus, bus
		}
		valid = namePattern.Matches(rule)
	}
	if !valid || a.Service != events.Name || !isBusName(bus) {
		return subject{}, validationError("Parameter ResourceARN must be the ARN of an event bus or a rule.")
	}
	return subject{events.RuleKey{Bus: events.BusKey{Account: in.account, Name: bus}, Name: rule}}, in.checkOwn(a.Region, a.Account)
}
