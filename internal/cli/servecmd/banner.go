package servecmd

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/raftfsm"
)

// announce prints the node's listen addresses regardless of the log level: to stdout with --json, and otherwise to
// stderr in the log's format.
func (c *ServeCommand) announce(out *cmdutil.Console, b *broker) error {
	where := map[string]string{"node": c.Node, "api": b.apiURL(), "admin": b.adminURL(), "data": c.Data}
	if b.peerPort != nil {
		where["peer"] = b.peerPort.Addr().String()
	}
	if c.Ephemeral { // an ephemeral node is always new, so no stored setting overrides --region
		where["region"] = c.Region
	}
	if c.JSON {
		return cmdutil.WriteJSON(out.Stdout, where)
	}
	if logsText(out.Stderr, c.LogFormat) {
		_, err := fmt.Fprint(out.Stderr, c.banner(b))
		return err
	}
	facts := []any{"version", cmdutil.BuildVersion()}
	for _, name := range slices.Sorted(maps.Keys(where)) {
		facts = append(facts, name, where[name])
	}
	slog.New(slog.NewJSONHandler(out.Stderr, nil)).Info("listening", facts...)
	return nil
}

// banner returns the startup text that shows the node's addresses and a first command to try.
func (c *ServeCommand) banner(b *broker) string {
	peers := ""
	if b.peerPort != nil {
		peers = fmt.Sprintf("peer   %s, cluster %s\n", b.peerPort.Addr(), strings.Join(c.Cluster, ","))
	}
	region, access := c.Region, c.seedAccess() // fall back to the flags if the node has not joined a cluster yet
	if settings := b.node.Settings(); settings.ClusterID != "" {
		region, access = settings.Region, settings.Access
	}
	key := "AWS_ACCESS_KEY_ID=any AWS_SECRET_ACCESS_KEY=any "
	if access == raftfsm.PoliciesEnforce {
		key = c.rootKeyVariables()
	}
	return fmt.Sprintf(`holdfast %s, node %s, data directory %s
api    %s
admin  %s
%stry    %saws --endpoint-url %s --region %s sqs create-queue --queue-name hello
`, cmdutil.BuildVersion(), c.Node, cmdutil.WholePath(c.Data), b.apiURL(), b.adminURL(), peers, key, b.apiURL(), region)
}
