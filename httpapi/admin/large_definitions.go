package admin

import (
	"fmt"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/adminapi"
	"holdfast.internal/internal/usage"
	"holdfast.internal/trouble"
)

// definitionsViewer is optional for a Node, as stateViewer is.
type definitionsViewer interface{ LargeDefinitions() []usage.Holder }

var _ definitionsViewer = (*cluster.Node)(nil)

// largeDefinitions returns a problem for each account whose definitions fill this node.
func largeDefinitions(node Node) (problems []trouble.Problem) {
	viewer, ok := node.(definitionsViewer)
	if !ok {
		return nil
	}
	for _, h := range viewer.LargeDefinitions() {
		kind, remedy := "definitions-fill-memory", "raise --memory"
		if h.Resource == cluster.HeldForDisk {
			kind, remedy = "definitions-fill-disk", "add disk space"
		}
		problems = append(problems, trouble.Problem{
			Kind: kind, Severity: trouble.Warning, Subject: adminapi.Account(h.Account),
			Describe: func(trouble.Site) (string, string) {
				return fmt.Sprintf("The account's %s (%d) take about %d MiB of the node's %d MiB of %s, so it is throttled when it creates more. "+
					"Consuming messages does not free this space. Delete some of them, or have the operator %s.",
					h.Kind.Name, h.Count, h.Bytes>>20, h.Limit>>20, h.Resource, remedy), ""
			},
		})
	}
	return problems
}
