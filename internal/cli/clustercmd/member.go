package clustercmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
)

// MemberCommand is the command holdfast member.
type MemberCommand struct {
	List    memberList    `cmd:"" help:"List the members of the cluster."`
	Add     memberAdd     `cmd:"" help:"Add an empty node. It becomes a voter once it has caught up, unless it is a standby."`
	Promote memberPromote `cmd:"" help:"Make a standby a voter."`
	Remove  memberRemove  `cmd:"" help:"Remove a member, whether it is running or not."`
	Replace memberReplace `cmd:"" help:"Replace a member that lost its data with an empty node of the same name."`
	Move    memberMove    `cmd:"" help:"Change the peer address of a member. It keeps its data."`
	Ensure  memberEnsure  `cmd:"" help:"Add and remove members idempotently, for use in automation."`
}

type memberList struct {
	adminclient.OneNode
	cmdutil.JSONFlag
}

func (c *memberList) Run(out *cmdutil.Console) error {
	status, err := askMember(out, c.Admin)
	if err != nil {
		return err
	}
	if !status.Ready {
		_, _ = fmt.Fprintf(out.Stderr, "%s is not ready, so its member list may be stale: %s\n", status.Node, strings.Join(status.Reasons, "; "))
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, status.Members)
	}
	table := tabwriter.NewWriter(out.Stdout, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "NAME\tID\tPEER\tROLE\tBEHIND\tVERSION\tENCRYPTED\tSTATE")
	for _, m := range status.Members {
		role, state, encrypted := m.Membership(), "up", cmdutil.YesNo(m.Encrypted)
		if !m.HasResponded() {
			encrypted = "-"
		}
		if m.Name == status.Leader {
			role = "leader"
		}
		if !m.Up {
			state = "down: " + cmp.Or(m.Reason, "no response")
		}
		behind := fmt.Sprint(m.LagEntries)
		if m.Standby {
			behind += fmt.Sprintf(" (lag %v)", standbyLag(m))
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", m.Name, m.ID, m.Peer, role, behind, cmp.Or(m.Version, "-"), encrypted, state)
	}
	return cmdutil.Flush(table)
}

// askMember returns the status of the first node in --admin that is a cluster member. A node that is waiting to be
// added, or that was removed, has no reliable view of the cluster.
func askMember(out *cmdutil.Console, address string) (status admin.Status, err error) {
	request, err := http.NewRequestWithContext(out.Ctx, http.MethodGet, adminclient.URL(address)+"/status", nil)
	if err != nil {
		return status, fmt.Errorf("address %s: %w", address, err)
	}
	err = adminclient.WithFailover(request, func(request *http.Request) error {
		status = admin.Status{}
		if err := adminclient.CallNode(request, adminclient.ReadTimeout, &status); err != nil {
			return err
		}
		if status.IsSuperseded() {
			return fmt.Errorf("%s: %s", status.Node, strings.Join(status.Reasons, "; "))
		}
		if len(status.Members) == 0 || status.Role == "removed" {
			return fmt.Errorf("%s at %s is not a member of a cluster: set --admin to the admin port of a member", status.Node, request.URL.Host)
		}
		return nil
	})
	return status, err
}

type memberRemove struct {
	memberChange
	Name string `arg:"" help:"Name of the member."`
}

// Run first checks that the member exists, because the cluster would report success for removing a mistyped name.
func (c *memberRemove) Run(out *cmdutil.Console) error {
	status, err := askMember(out, c.Admin)
	if err != nil {
		return err
	}
	var names []string
	for _, m := range status.Members {
		names = append(names, m.Name)
	}
	name := strings.TrimSpace(c.Name)
	if !slices.Contains(names, name) {
		return fmt.Errorf("%q is not a member; the members are %s", name, strings.Join(names, ", "))
	}
	return c.pursue(out, http.MethodDelete, "/members/"+url.PathEscape(name), nil)
}

type memberPromote struct {
	memberChange
	Name string `arg:"" help:"Name of the standby."`
}

func (c *memberPromote) Run(out *cmdutil.Console) error {
	if _, err := askMember(out, c.Admin); err != nil {
		return err
	}
	return c.pursue(out, http.MethodPost, "/members/"+url.PathEscape(strings.TrimSpace(c.Name))+"/promote", []byte("{}"))
}

type (
	memberAdd struct {
		memberJoin
		Standby bool `help:"Add a standby, which replicates everything and never votes."`
	}
	memberReplace struct{ memberJoin }
	memberMove    struct{ memberAt }
)

func (c *memberAdd) Run(out *cmdutil.Console) error {
	return c.post(out, "/members", admin.MemberRequest{AllowPlain: c.AllowPlain, Standby: c.Standby})
}

func (c *memberReplace) Run(out *cmdutil.Console) error {
	return c.post(out, "/members/{name}/replace", admin.MemberRequest{AllowPlain: c.AllowPlain})
}

func (c *memberMove) Run(out *cmdutil.Console) error {
	return c.post(out, "/members/{name}/move", admin.MemberRequest{})
}

// memberJoin is embedded in the membership commands that admit an empty node.
type memberJoin struct {
	memberAt
	AllowPlain bool `help:"Admit a node without --encrypt although the other members are encrypted."`
}

// memberAt is embedded in the membership commands that take a NAME=HOST:PORT argument.
type memberAt struct {
	memberChange
	Member string `arg:"" name:"name=host:port" help:"Name and peer address of the node, as listed in its own --cluster."`
}

func (c *memberAt) post(out *cmdutil.Console, route string, request admin.MemberRequest) error {
	target, err := peer.ParseTarget(strings.TrimSpace(c.Member))
	if err != nil {
		return cmdutil.UsageError("%q: expected NAME=HOST:PORT, with the peer port of the node", c.Member)
	}
	request.Name, request.Peer = target.Name, target.Address
	body, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("encode request: %w", err)
	}
	if _, err := askMember(out, c.Admin); err != nil {
		return err
	}
	return c.pursue(out, http.MethodPost, strings.Replace(route, "{name}", url.PathEscape(target.Name), 1), body)
}
