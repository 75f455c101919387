package admin

import (
	"fmt"

	"holdfast.internal/trouble"
)

// highSigningPercent is the share of a node's CPU capacity from which signing is reported.
const highSigningPercent = 25

// signingLoad returns a problem for each member that spends much of its CPU time on signing SNS messages.
func signingLoad(members []Member, unsignedInQueues bool) (problems []trouble.Problem) {
	for _, m := range members {
		if m.SigningPercent < highSigningPercent {
			continue
		}
		problems = append(problems, trouble.Problem{
			Kind: "signing-load", Severity: trouble.Warning, Subject: trouble.Subject{Type: trouble.NodeSubject, Name: m.Name},
			Describe: func(site trouble.Site) (text, command string) {
				text = fmt.Sprintf("Signing SNS messages takes %d%% of the node's CPU capacity, which limits the throughput of topics. "+
					"Subscriptions with RawMessageDelivery need no signatures. ", m.SigningPercent)
				if unsignedInQueues {
					return text + "Although sns-queue-signatures is off, messages for HTTP endpoints and functions are still signed, " +
						"and so are those that were already in queues.", ""
				}
				return text + "If no consumer of a queue verifies signatures, set sns-queue-signatures to off, which keeps the envelope.",
					trouble.CommandLine("holdfast", "settings", "set", "sns-queue-signatures", "off", "--admin", site.Admin)
			},
		})
	}
	return problems
}
