package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// statusFindingsLimit caps the queue and topic findings, so that they do not scroll the status table off the screen.
const statusFindingsLimit = 5

// statusFindings returns the last section of the status output: the problems of all nodes that responded, and those of
// queues and topics as seen by the first ready node. Findings of severity Advice are counted but not listed.
func statusFindings(ctx context.Context, nodes []NodeStatus) string {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n NodeStatus) bool { return n.Status == nil })
	if len(nodes) == 0 {
		return ""
	}
	asked := nodes[max(0, slices.IndexFunc(nodes, func(n NodeStatus) bool { return n.Status.Ready }))]
	found := nodeFindings(nodes, asked)
	queues, err := queueFindings(ctx, asked)
	if err != nil {
		return fmt.Sprintf("\n%squeues and other resources were not checked: %v\n", findingsText(found.Findings), err)
	}
	found.Findings = append(found.Findings, queues.Findings...)
	trouble.Sort(found.Findings)
	for severity, n := range queues.Counts {
		found.Counts[severity] += n
	}
	text := "\n" + findingsText(found.Findings) + countsText(found.Counts)
	if queues.More+queues.Counts[trouble.Advice] > 0 {
		text += "; to see all: holdfast doctor --admin " + cmdutil.ShellQuote(adminclient.WithoutUser(asked.Admin))
	}
	if link := asked.Status.ConsoleURL; link != "" {
		text += "\nconsole: " + link
	}
	return text + "\n"
}

// nodeFindings evaluates the node diagnostics on the client, so that they work with nodes of any version and a member
// that several nodes cannot reach is reported only once.
func nodeFindings(nodes []NodeStatus, asked NodeStatus) trouble.Selection {
	facts := trouble.Facts{Now: sqs.Time(asked.Status.Time.ClusterMS)}
	for _, n := range nodes {
		facts.Nodes = append(facts.Nodes, n.Status.Facts())
	}
	return trouble.Examine(facts, nil).Select(trouble.Query{
		About: func(trouble.Subject) bool { return true }, Severities: []trouble.Severity{trouble.Critical, trouble.Warning},
		Limit: admin.MaxFindings, Site: trouble.Site{Admin: adminclient.WithoutUser(asked.Admin)},
	})
}

func queueFindings(ctx context.Context, n NodeStatus) (trouble.Selection, error) {
	if !n.Status.Ready {
		return trouble.Selection{}, errors.New("none of the queried nodes is ready")
	}
	doctor := doctorQueues{OneNode: adminclient.OneNode{Admin: n.Admin}, Only: "trouble", Limit: statusFindingsLimit}
	return doctor.ask(ctx)
}
