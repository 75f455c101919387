package lambdaadmin

import (
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/raftfsm"
	"holdfast.internal/trouble"
)

var functionLimit = adminapi.SharedLimit{
	Limit: lambda.MaxFunctions, Kind: "function-limit", Plural: "functions", Remedy: "Delete functions that are no longer needed.",
}

func (s *service) functionLimitProblems() []trouble.Problem {
	var all function.List
	s.node.View(func(v raftfsm.View) { all = function.All(v) })
	return functionLimit.Problems(s.node.Settings().Version, all.Usage())
}
