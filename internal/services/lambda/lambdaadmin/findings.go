package lambdaadmin

import (
	"context"
	"slices"
	"time"

	"holdfast.internal/internal/cluster/invocation"
	"holdfast.internal/internal/httpapi/adminapi"
	"holdfast.internal/internal/pure/semantics"
	"holdfast.internal/internal/pure/target"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/internal/services/lambda/lambdaworker"
	"holdfast.internal/sqs"
	"holdfast.internal/trouble"
)

// unreachableTimeout is how long a function may be unreachable before that is reported. It allows for a restart.
const unreachableTimeout = time.Minute

var (
	mappingLimit = adminapi.SharedLimit{
		Limit: lambda.MaxMappings, Kind: "mapping-limit", Plural: "event source mappings", Remedy: "Delete mappings that are no longer needed.",
	}
	functionLimit = adminapi.SharedLimit{
		Limit: lambda.MaxFunctions, Kind: "function-limit", Plural: "functions", Remedy: "Delete functions that are no longer needed.",
	}
)

func (s *service) addProblems(facts *trouble.Facts) {
	d, mappings := s.directory(), s.mappings()
	facts.Problems = slices.Concat(facts.Problems, mappingLimit.Problems(d.Settings.Version, lambda.Usage(mappings)),
		functionLimit.Problems(d.Settings.Version, d.Created.Usage()), s.invocationProblems(d, facts))
	var allowed, idle []lambda.Mapping
	for _, m := range mappings {
		if !m.Enabled || m.Status == lambda.Deleting {
			idle = append(idle, m)
			continue
		}
		switch effect, role := s.mappingDenial(&m, facts.Now); { // unlike the poller, this also detects a Deny on an empty queue
		case effect == target.Denied:
			facts.Problems, idle = append(facts.Problems, denied(m, role)), append(idle, m)
			continue
		case effect != target.NotDenied && !role.Denied():
			facts.Problems = append(facts.Problems, exempt(m, facts))
		}
		allowed = append(allowed, m)
	}
	facts.Problems = append(facts.Problems, s.problems(allowed, idle, facts.Now)...)
}

// deniedCaller describes, for a finding's text, the principal for which the queue's policy is evaluated.
func deniedCaller(m lambda.Mapping) string {
	if m.Writer.ARN == "" {
		return "the account's root, which stands in for the unknown caller who wrote the mapping"
	}
	return m.Writer.ARN + ", who last wrote the mapping"
}

func showQueue(m lambda.Mapping, site trouble.Site) string {
	return trouble.CommandLine("holdfast", "queue", "show", "--account", m.Account, "--admin", site.Admin) + " " + trouble.Operand(m.QueueName)
}

func denied(m lambda.Mapping, role invocation.Denial) trouble.Problem {
	return trouble.Problem{
		Kind: "mapping-stalled", Severity: trouble.Warning, Subject: queueSubject(m),
		Describe: func(site trouble.Site) (string, string) {
			if role.Denied() {
				return "The event source mapping does not invoke " + m.Function + ": " + role.String() +
					" Messages stay in the queue. The mapping's UUID is " + m.UUID + ".", showFunction(m.Account, m.Function, site)
			}
			return "The event source mapping does not invoke " + m.Function + ": the queue's policy denies " + deniedCaller(m) +
				". Messages stay in the queue. Remove the Deny, or update the mapping as a caller who may consume the queue. " +
				"The mapping's UUID is " + m.UUID + ".", showQueue(m, site)
		},
	}
}

func exempt(m lambda.Mapping, facts *trouble.Facts) trouble.Problem {
	reason := target.ExemptionText("mapping", facts.AccessEnforced, facts.StateVersion >= semantics.DenyVersion)
	return trouble.Problem{
		Kind: "deny-not-applied", Severity: trouble.Warning, Subject: queueSubject(m),
		Describe: func(site trouble.Site) (string, string) {
			return "The queue's policy denies " + deniedCaller(m) + " to " + m.Function + ". " + reason + " The mapping's UUID is " + m.UUID + ".", showQueue(m, site)
		},
	}
}

// problems examines the enabled mappings. Its one query to the leader also serves the map, which shows the idle ones too.
func (s *service) problems(enabled, idle []lambda.Mapping, now sqs.Time) (problems []trouble.Problem) {
	stats, err := s.statsOf(context.Background(), slices.Concat(enabled, idle))
	s.latestStats.Store(&timedStats{stats, now})
	for _, m := range enabled {
		if problem, ok := stalled(m, stats[m.UUID], now); ok {
			problems = append(problems, problem)
		} else if err != nil {
			problems = append(problems, notExamined(m))
		}
	}
	return problems
}

// notExamined returns the finding for a mapping whose statistics are unavailable, so that it does not look healthy.
func notExamined(m lambda.Mapping) trouble.Problem {
	return trouble.Problem{
		Kind: "mapping-not-examined", Severity: trouble.Warning, Subject: queueSubject(m),
		Describe: func(site trouble.Site) (string, string) {
			return "The leader did not respond, so it is unknown whether the event source mapping invokes " + m.Function +
				". The mapping's UUID is " + m.UUID + ".", trouble.CommandLine("holdfast", "status", "--admin", site.Admin)
		},
	}
}

// stalled returns the finding for an enabled mapping that makes no progress, if any. The text omits the last error and
// the function's URL, because callers without permission to read messages or settings can see it.
func stalled(m lambda.Mapping, stats lambdaworker.MappingStats, now sqs.Time) (trouble.Problem, bool) {
	since, command := stats.StalledSince, []string{"function", "list", "--account", m.Account}
	var cause string
	switch {
	case m.Paused:
		since, command = 0, []string{"topic", "resume", "--all"}
		cause = "a restore has paused it, because its messages may have been processed after the backup. " +
			"The command resumes all paused mappings and subscriptions."
	case stats.Stall == lambdaworker.StallNoQueue:
		cause = "the queue does not exist. Create the queue again, or delete the mapping."
	case stats.Stall == lambdaworker.StallNoURL:
		cause = "the function has no URL. Bind it to one (holdfast function bind), or delete the mapping."
	case stats.Stall == lambdaworker.StallThrottled:
		cause = "the function's reserved concurrency is zero. Messages stay in the queue until it is raised or removed."
	case stats.Stall == lambdaworker.StallUnreachable && now.Sub(since) >= unreachableTimeout:
		cause = "the function is unreachable. Messages stay in the queue, and the mapping resumes when the function responds."
	default:
		return trouble.Problem{}, false
	}
	return trouble.Problem{
		Kind: "mapping-stalled", Severity: trouble.Warning, Subject: queueSubject(m), Since: since,
		Describe: func(site trouble.Site) (string, string) {
			return "The event source mapping does not invoke " + m.Function + ": " + cause + " The mapping's UUID is " + m.UUID + ".",
				trouble.CommandLine(slices.Concat([]string{"holdfast"}, command, []string{"--admin", site.Admin})...)
		},
	}, true
}
