package jepsen

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/jepsen/checker"
	"holdfast.internal/jepsen/nemesis"
)

// makePlan plans the faults before any node starts, covering the run's maximum duration.
func (r *run) makePlan(ctx context.Context, o nemesis.Options) error {
	c := r.Config
	if c.NoFaults {
		return nil
	}
	faults, err := r.chooseFaults(nemesis.Probe(ctx, o))
	if err != nil {
		return err
	}
	if c.Plan != nil {
		r.plan = *c.Plan
	} else {
		p := profiles[c.Profile]
		r.plan, err = nemesis.NewPlan(nemesis.PlanOptions{Seed: c.Seed, Faults: faults, Length: 2 * c.Time, Hold: p.hold, Rest: p.rest})
		if err != nil {
			return err
		}
	}
	for _, step := range r.plan.Steps {
		if reason, skipped := r.Skipped[step.Fault]; skipped {
			return fmt.Errorf("the plan contains the fault %s, which cannot be injected on this machine: %s", step.Fault, reason)
		}
	}
	r.Minima = planMinima(c, r.plan, faults)
	return r.directory.writeJSON(planFile, r.plan)
}

// chooseFaults returns the requested faults that this machine can inject, and records the others as skipped.
func (r *run) chooseFaults(findings []nemesis.Finding) ([]string, error) {
	asked := r.Config.Faults
	if len(asked) == 0 {
		asked = profiles[r.Config.Profile].faults
	}
	wanted, err := nemesis.Select(asked)
	if err != nil {
		return nil, err
	}
	var possible, skipped []string
	for _, f := range findings {
		switch {
		case !slices.Contains(wanted, f.Fault):
		case f.Reason == "":
			possible = append(possible, f.Fault)
		default:
			r.Skipped[f.Fault], skipped = f.Reason, append(skipped, f.Fault)
			if slices.Contains(r.Config.Faults, f.Fault) {
				r.doubt("the requested fault %s cannot be injected: %s", f.Fault, f.Reason)
			}
		}
	}
	if len(possible) == 0 {
		return nil, fmt.Errorf("none of the faults can be injected on this machine; %s: %s", skipped[0], r.Skipped[skipped[0]])
	}
	if len(skipped) > 0 {
		r.tell("skipping unavailable faults: %s (run holdfast jepsen doctor for the reasons)", strings.Join(skipped, ", "))
	}
	return possible, nil
}

// planMinima returns the run's coverage minimums: half of the faults and elections planned within c.Time, one of each
// such fault that the profile names, and one of every fault that the user names.
func planMinima(c Config, plan nemesis.Plan, faults []string) []checker.Minimum {
	due, steps, elections := slices.Clone(c.Faults), 0, 0
	for _, step := range plan.Steps {
		if step.At >= c.Time {
			break
		}
		steps++
		if deposes(step) {
			elections++
		}
		if slices.Contains(profiles[c.Profile].faults, step.Fault) {
			due = append(due, step.Fault)
		}
	}
	minima := []checker.Minimum{{Counter: allFaults, Count: (steps + 1) / 2}, {Counter: leaderChanges, Count: (elections + 1) / 2}}
	if slices.ContainsFunc(plan.Steps[:steps], func(s nemesis.Step) bool { return s.Fault == "kill-all" }) { // kill-all leaves in-flight calls without a response
		minima = append(minima, checker.Minimum{Counter: checker.UnknownOutcomes, Count: 1})
	}
	for _, name := range faults {
		if slices.Contains(due, name) {
			minima = append(minima, checker.Minimum{Counter: faultCounter(name), Count: 1})
		}
	}
	return minima
}

// deposes reports whether the step always forces a leader election.
func deposes(step nemesis.Step) bool {
	switch step.Fault {
	case "kill-majority", "kill-all", "power-majority", "power-all", "rolling-restart":
		return true
	case "kill", "pause", "cut", "power":
		return step.Role == nemesis.Leader
	}
	return false
}
