package cloudwatchworker

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/services/cloudwatch"
)

// mark classifies one period of an alarm's metric against the threshold, as far as this node knows.
type mark uint8

const (
	missing mark = iota
	notBreaching
	breaching
	unknown // this node's history has a gap, so the period could have any of the other marks
)

// rule is the part of an alarm's configuration that derives the alarm's state from the marks of its periods.
type rule struct {
	n, m         int // the state is ALARM if m of n datapoints breach the threshold
	treatMissing cloudwatch.MissingData
}

func ruleOf(c *cloudwatch.Config) rule {
	return rule{n: c.EvaluationPeriods, m: cmp.Or(c.DatapointsToAlarm, c.EvaluationPeriods), treatMissing: c.TreatMissingData}
}

// decision is the result of applying a rule.
type decision struct {
	state  cloudwatch.StateValue // new state, or empty to keep the current state
	used   int                   // number of periods that the decision is based on
	filled int                   // how many missing datapoints were treated as breaching or not breaching
}

// decide applies the rule to the periods of the evaluation range, which are ordered newest first. It reports false if
// unknown periods could change the result.
//
// It is enough to try the unknown periods as all breaching and as all not breaching: a missing period never favors
// ALARM more than a breaching period, nor OK more than a period that does not breach.
func (r rule) decide(periods []mark) (_ decision, certain bool) {
	if !slices.Contains(periods, unknown) {
		return r.apply(periods, unknown), true
	}
	if best := r.apply(periods, notBreaching); best.state == cloudwatch.StateAlarm {
		return best, true
	}
	if worst := r.apply(periods, breaching); worst.state == cloudwatch.StateOK {
		return worst, true
	}
	return decision{}, false
}

// apply runs CloudWatch's evaluation algorithm, substituting assumed for each unknown period. It uses the newest n
// datapoints, and applies TreatMissingData only if the range has fewer than n.
func (r rule) apply(periods []mark, assumed mark) decision {
	var present, breaches, oldest int // oldest is the 1-based position in periods of the oldest datapoint used
	for i, p := range periods {
		if p == unknown {
			p = assumed
		}
		if p == missing || present == r.n {
			continue
		}
		present, oldest = present+1, i+1
		if p == breaching {
			breaches++
		}
	}
	d := decision{used: max(oldest, r.n)}
	fills := r.treatMissing == cloudwatch.TreatAsBreaching || r.treatMissing == cloudwatch.TreatAsNotBreaching
	if fills {
		d.filled = r.n - present
	}
	switch {
	case breaches >= r.m, r.treatMissing == cloudwatch.TreatAsBreaching && breaches+d.filled >= r.m:
		d.state = cloudwatch.StateAlarm
	case fills, breaches < present:
		d.state = cloudwatch.StateOK
	case r.treatMissing == cloudwatch.TreatAsIgnore:
	case present == 0:
		d.state = cloudwatch.StateInsufficientData
	case oldest >= r.m: // too few datapoints, but all breach and the oldest is at least m periods old
		d.state = cloudwatch.StateAlarm
	}
	return d
}
