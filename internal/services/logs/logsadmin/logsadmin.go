// Package logsadmin reports the accounts that cannot create more log groups.
package logsadmin

import (
	"holdfast.internal/cluster"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/services/logs"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

var limit = adminapi.SharedLimit{
	Limit: logs.MaxResources, Kind: "log-group-limit", Plural: "log groups or delivery sources",
	Remedy: "They have no effect, so delete those that no configuration declares.",
}

// New returns the part of CloudWatch Logs in the admin API.
func New(node *cluster.Node, _ adminapi.Port) adminapi.Part {
	return adminapi.Part{Facts: func(facts *trouble.Facts) {
		version := node.Settings().Version
		node.View(func(v raftfsm.View) {
			facts.Problems = append(facts.Problems, limit.Problems(version, logs.StateOf(v).Counts())...)
		})
	}}
}
