package clustercmd

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/cli/servecmd"
	"holdfast.internal/internal/lib/ctxtime"
)

type memberEnsure struct {
	cmdutil.JSONFlag
	Admin   []string      `default:"http://127.0.0.1:4567" placeholder:"URL" help:"Admin ports of the nodes. The command uses the first ready member that is not being removed (default: ${default})."`
	Present []string      `placeholder:"NAME=HOST:PORT" help:"Nodes to add, unless they are already voters or standbys."`
	Standby []string      `placeholder:"NAME=HOST:PORT" help:"Nodes to add as standbys, unless they are already voters or standbys."`
	Absent  []string      `placeholder:"NAME" help:"Nodes to remove, if they are members."`
	Wait    time.Duration `default:"10m" placeholder:"DURATION" help:"How long to wait without progress before failing (default: ${default})."`

	present []peer.Target // of Present, then of Standby
}

func (c *memberEnsure) Validate() error {
	if len(c.Present)+len(c.Standby)+len(c.Absent) == 0 {
		return errors.New("specify nodes with --present, --standby or --absent")
	}
	for i := range c.Absent {
		if c.Absent[i] = strings.TrimSpace(c.Absent[i]); !servecmd.NodeForm.MatchString(c.Absent[i]) {
			return fmt.Errorf("--absent %q: expected a node name", c.Absent[i])
		}
	}
	for i, text := range slices.Concat(c.Present, c.Standby) {
		flag := "--present"
		if i >= len(c.Present) {
			flag = "--standby"
		}
		target, err := peer.ParseTarget(strings.TrimSpace(text))
		switch {
		case err != nil:
			return fmt.Errorf("%s %q: expected NAME=HOST:PORT, with the peer port of the node", flag, text)
		case slices.Contains(c.Absent, target.Name):
			return fmt.Errorf("%q is in both %s and --absent", target.Name, flag)
		case i >= len(c.Present) && slices.ContainsFunc(c.present[:len(c.Present)], func(t peer.Target) bool { return t.Name == target.Name }):
			return fmt.Errorf("%q is in both --present and --standby", target.Name)
		}
		c.present = append(c.present, target)
	}
	return nil
}

func (c *memberEnsure) Run(out *cmdutil.Console) error {
	address, members, err := c.awaitMember(out)
	if err != nil {
		return err
	}
	change := memberChange{adminclient.OneNode{Admin: address}, c.JSONFlag, c.Wait}
	for i, target := range c.present {
		if m := memberNamed(members, target.Name); (m.Suffrage == "voter" || m.Standby) && m.Peer == target.Address {
			continue // adding it again would block until the node is up
		}
		add := memberAdd{memberJoin{memberAt: memberAt{change, target.String()}}, i >= len(c.Present)}
		if err := add.Run(out); err != nil {
			return err
		}
	}
	// Send every removal to the leader: our member list may be stale, and the caller is about to stop these nodes.
	for _, name := range deadFirst(c.Absent, members) {
		if err := change.pursue(out, http.MethodDelete, "/members/"+url.PathEscape(name), nil); err != nil {
			return err
		}
	}
	return nil
}

// awaitMember waits for a ready member that is not in --absent, and returns its admin address and its member list.
func (c *memberEnsure) awaitMember(out *cmdutil.Console) (address string, members []admin.Member, err error) {
	for began, told := time.Now(), ""; ; {
		var obstacles []string
		for _, address := range c.Admin {
			switch status, err := askMember(out, address); {
			case err != nil:
				obstacles = append(obstacles, err.Error())
			case slices.Contains(c.Absent, status.Node):
				obstacles = append(obstacles, status.Node+" is listed in --absent")
			case !status.Ready:
				obstacles = append(obstacles, status.Node+": "+strings.Join(status.Reasons, ", "))
			default:
				return address, status.Members, nil
			}
		}
		why := cmp.Or(strings.Join(obstacles, "; "), "--admin lists no address")
		if time.Since(began) >= c.Wait {
			return "", nil, fmt.Errorf("no ready member found after %v: %s", c.Wait, why)
		}
		if why != told {
			_, _ = fmt.Fprintln(out.Stderr, "waiting for a ready member:", why)
			told = why
		}
		if !ctxtime.Sleep(out.Ctx, memberPoll) {
			return "", nil, fmt.Errorf("interrupted; %w", errUnfinished)
		}
	}
}

// deadFirst puts the members that are down first, so that live members keep a majority for as long as possible.
func deadFirst(names []string, members []admin.Member) []string {
	var dead, living []string
	for _, name := range names {
		if memberNamed(members, name).Up {
			living = append(living, name)
		} else {
			dead = append(dead, name)
		}
	}
	return append(dead, living...)
}

// memberNamed returns the member with the given name, or the zero value if there is none.
func memberNamed(members []admin.Member, name string) admin.Member {
	for _, m := range members {
		if m.Name == name {
			return m
		}
	}
	return admin.Member{}
}
