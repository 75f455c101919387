package main

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"holdfast.internal/raftfsm"
)

// announce says where the node listens, whatever the level of the log: on stdout for
// --json, and otherwise on stderr in the log's form.
func (c *serveCommand) announce(out *console, b *broker) error {
	where := map[string]string{"node": c.Node, "api": b.apiURL(), "admin": b.adminURL(), "data": c.Data}
	if b.peerPort != nil {
		where["peer"] = b.peerPort.Addr().String()
	}
	if c.Ephemeral { // it is new, so its flags are its settings
		where["region"] = c.Region
	}
	if c.JSON {
		return writeJSON(out.stdout, where)
	}
	if logsText(out.stderr, c.LogFormat) {
		_, err := fmt.Fprint(out.stderr, c.banner(b))
		return err
	}
	facts := []any{"version", buildVersion()}
	for _, name := range slices.Sorted(maps.Keys(where)) {
		facts = append(facts, name, where[name])
	}
	slog.New(slog.NewJSONHandler(out.stderr, nil)).Info("listening", facts...)
	return nil
}

// banner tells a person where the node listens and what to type next.
func (c *serveCommand) banner(b *broker) string {
	peers := ""
	if b.peerPort != nil {
		peers = fmt.Sprintf("peer   %s, cluster %s\n", b.peerPort.Addr(), strings.Join(c.Cluster, ","))
	}
	region, access := c.Region, c.seedAccess() // a member that knows no other one yet says what it was told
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
`, buildVersion(), c.Node, wholePath(c.Data), b.apiURL(), b.adminURL(), peers, key, b.apiURL(), region)
}
