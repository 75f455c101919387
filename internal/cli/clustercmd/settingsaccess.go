package clustercmd

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/raftfsm"
)

func (c *settingsSet) enforcesAccess() bool {
	return c.Name == admin.AccessSetting && c.Value == string(raftfsm.PoliciesEnforce)
}

// previewAccess prints what would stop working with access set to enforce. It fails if the change would be rejected.
func (c *settingsSet) previewAccess(out *cmdutil.Console) error {
	var effects admin.AccessEffects
	err := adminclient.Call(out.Ctx, http.MethodGet, adminclient.URL(c.Admin)+"/settings/access/effects", nil, adminclient.SettingTimeout, &effects)
	if err != nil {
		return err
	}
	if c.JSON {
		err = cmdutil.WriteJSON(out.Stdout, effects)
	} else {
		_, err = fmt.Fprint(out.Stdout, describeAccessEffects(effects))
	}
	if len(effects.Obstacles) > 0 {
		return errors.New("access cannot be set to enforce: " + strings.Join(effects.Obstacles, "; "))
	}
	return err
}

func describeAccessEffects(effects admin.AccessEffects) string {
	if effects.Enforced {
		return "Access control is already enforced.\n"
	}
	var deliveries []string
	for _, d := range effects.Deliveries {
		line := cmp.Or(d.Rule, d.Subscription) + " to " + d.Queue
		if d.DeadLetters {
			line += " (dead letters)"
		}
		deliveries = append(deliveries, line)
	}
	var denied []string
	for _, line := range effects.Denied {
		denied = append(denied, cmdutil.OneLine(line))
	}
	if effects.TargetsIncomplete {
		denied = append(denied, "(there are too many rules or schedules to check them all)")
	}
	section := func(title string, lines []string) string {
		if len(lines) == 0 {
			return ""
		}
		return title + ":\n  " + strings.Join(lines, "\n  ") + "\n"
	}
	return "With access set to enforce, applications must sign requests with a valid access key and the cluster's region.\n" +
		"Prometheus and commands on other machines need a token or an access key.\n" +
		section("Deliveries that will stop because no queue policy allows the topic or rule to send", deliveries) +
		section("Deliveries that will stop because a policy or role denies them", denied) +
		section("Resources that will be disabled because their account has no such function of its own", effects.Disabled) +
		section("Accounts that have queues or topics, but no user with an active key", effects.Accounts) +
		section("Queues whose policy will apply to all requests, signed or unsigned", effects.Policies)
}
