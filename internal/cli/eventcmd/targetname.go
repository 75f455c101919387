package eventcmd

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/services/eventbridge/eventsadmin"
	"holdfast.internal/internal/services/eventbridge/scheduleradmin"
)

// targetName is the arguments and flags that name a target.
type targetName interface {
	// subscription returns the ARN that identifies the target on the admin port.
	subscription(out *cmdutil.Console, node *reader) (string, error)
}

// errIdleSchedule reports that a schedule has no subscription, which exists only while it is needed.
var errIdleSchedule = errors.New("it has no pending deliveries and no dead letters")

type ruleTarget struct {
	Account string `placeholder:"ID" help:"Account that owns the bus (default: your user's account, or the cluster's default account)."`
	Bus     string `arg:"" complete:"buses" help:"Name or ARN of the bus."`
	Rule    string `arg:"" help:"Name of the rule."`
	ID      string `arg:"" optional:"" name:"target" help:"Id of the target. Required if the rule has several targets."`
}

func (t ruleTarget) subscription(out *cmdutil.Console, node *reader) (string, error) {
	path, query, err := (&oneBus{reader: *node, Account: t.Account, Name: t.Bus, Prefix: t.Rule}).route(out)
	if err != nil {
		return "", err
	}
	rules, err := readPages[eventsadmin.Rule](out, node, path, query, 1) // a name sorts before those that it is a prefix of
	switch {
	case err != nil:
		return "", err
	case len(rules.Items) == 0 || rules.Items[0].Name != t.Rule:
		return "", fmt.Errorf("rule %q does not exist on the event bus %s", t.Rule, t.Bus)
	case rules.Items[0].Withheld:
		return "", fmt.Errorf("rule %s: looking up its targets requires the holdfast:Read permission", t.Rule)
	}
	return t.choose(rules.Items[0].Targets)
}

func (t ruleTarget) choose(targets []eventsadmin.Target) (string, error) {
	var ids []string
	for _, target := range targets {
		if target.ID == t.ID || t.ID == "" && len(targets) == 1 {
			return target.Subscription, nil
		}
		ids = append(ids, target.ID)
	}
	switch {
	case len(ids) == 0:
		return "", fmt.Errorf("rule %s has no targets", t.Rule)
	case t.ID == "":
		return "", cmdutil.UsageError("rule %s has several targets; specify one of: %s", t.Rule, strings.Join(ids, ", "))
	}
	return "", fmt.Errorf("rule %s has no target %q; its targets are: %s", t.Rule, t.ID, strings.Join(ids, ", "))
}

type scheduleTarget struct {
	Account string `placeholder:"ID" help:"Account that owns the schedule (default: your user's account, or the cluster's default account)."`
	Group   string `default:"default" env:"-" placeholder:"NAME" help:"Group of the schedule (default: ${default})."`
	Name    string `arg:"" help:"Name of the schedule."`
}

func (t scheduleTarget) subscription(out *cmdutil.Console, node *reader) (string, error) {
	if t.Group == "" { // the list would include every group
		return "", cmdutil.UsageError("--group is empty: specify a schedule group")
	}
	account, err := adminclient.AccountOr(out, node.Admin, t.Account, node.StaleFlag)
	if err != nil {
		return "", err
	}
	query := url.Values{"account": {account}, "group": {t.Group}, "prefix": {t.Name}}
	schedules, err := readPages[scheduleradmin.Schedule](out, node, "/schedules", query, 1)
	if err != nil {
		return "", err
	}
	if len(schedules.Items) == 0 || schedules.Items[0].Name != t.Name {
		return "", fmt.Errorf("schedule %q does not exist in the group %s", t.Name, t.Group)
	}
	switch s := schedules.Items[0]; {
	case s.Withheld:
		return "", fmt.Errorf("schedule %s: looking up its target requires the holdfast:Read permission", t.Name)
	case s.Target.Subscription != "":
		return s.Target.Subscription, nil
	case s.State == "paused":
		return "", fmt.Errorf("schedule %s: %w, but a restore has paused it; to resume everything, run holdfast topic resume --all", t.Name, errIdleSchedule)
	}
	return "", fmt.Errorf("schedule %s: %w", t.Name, errIdleSchedule)
}
