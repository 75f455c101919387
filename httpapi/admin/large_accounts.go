package admin

import (
	"fmt"
	"math"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/trouble"
)

// sharesViewer is an optional interface of a Node, like stateViewer. It lists the accounts that exceed their share.
type sharesViewer interface{ LargeAccounts() []usage.Holder }

var _ sharesViewer = (*cluster.Node)(nil)

// largeAccounts returns a problem for each account that this node throttles for using too much memory or disk space.
func largeAccounts(node Node) (problems []trouble.Problem) {
	viewer, ok := node.(sharesViewer)
	if !ok {
		return nil
	}
	for _, h := range viewer.LargeAccounts() {
		kind := "definitions-fill-" + h.Resource
		if h.Kind.Class == usage.Unfinished {
			kind = "fan-outs-fill-" + h.Resource
		}
		problems = append(problems, trouble.Problem{
			Kind: kind, Severity: trouble.Warning, Subject: adminapi.Account(h.Account),
			Describe: func(trouble.Site) (string, string) { return describeHolder(h), "" },
		})
	}
	return problems
}

// describeHolder explains why an account is throttled. The account's users can read it, so it names no other account.
func describeHolder(h usage.Holder) string {
	what, requests := "definitions", "it adds or enlarges one"
	remedy := "Delete more than " + mebibytes(min(h.Total-h.Threshold, h.Bytes-h.Share)) + " of them"
	if h.Kind.Class == usage.Unfinished {
		what, requests, remedy = "unfinished fan-outs", "it publishes or puts events", "Consume or purge the messages that they wait behind"
	}
	others := ""
	if h.Total > 2*h.Bytes {
		others = ", so other accounts hold most"
	}
	operator := "raise --memory"
	if h.Resource == cluster.HeldForDisk {
		operator = "add disk space"
	}
	return fmt.Sprintf("The account's %s take %s of the node's %s, mainly its %s (%d). Those of all accounts take %s%s. "+
		"From a total of %s, each account with more than %s is throttled when %s. %s, or have the operator %s.",
		what, mebibytes(h.Bytes), h.Resource, h.Kind.Name, h.Count, mebibytes(h.Total), others,
		mebibytes(h.Threshold), mebibytes(h.Share), requests, remedy, operator)
}

// mebibytes formats a size in MiB. It rounds up, so that deleting the displayed amount is always enough.
func mebibytes(bytes int64) string {
	return fmt.Sprintf("%.2f MiB", math.Ceil(float64(bytes)*100/(1<<20))/100)
}
