package cloudwatchworker

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/services/cloudwatch"
)

// mark is what a node knows about one period of an alarm's metric.
type mark uint8

const (
	missing mark = iota
	notBreaching
	breaching
	unknown // any of the others: this node's history has a gap
)

// rule is the part of an alarm's configuration that turns periods into a state.
type rule struct {
	n, m         int // ALARM if m of n datapoints breach
	treatMissing cloudwatch.MissingData
}

func ruleOf(c *cloudwatch.Config) rule {
	return rule{n: c.EvaluationPeriods, m: cmp.Or(c.DatapointsToAlarm, c.EvaluationPeriods), treatMissing: c.TreatMissingData}
}

// decision is the result of a rule.
type decision struct {
	state  cloudwatch.StateValue // empty: keep the current one
	used   int                   // how many periods it is based on
	filled int                   // how many missing datapoints were treated as breaching or not breaching
}

// decide evaluates the periods of the evaluation range, newest first. It reports false if unknown
// periods could change the result.
//
// Trying two extremes is enough: a missing period never favors ALARM more than a breaching one, nor
// OK more than one that does not breach.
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

// apply is CloudWatch's evaluation, with each unknown period taken as assumed. It uses the newest n
// datapoints, and the treatment of missing data only if the range has fewer.
func (r rule) apply(periods []mark, assumed mark) decision {
	var present, breaches, oldest int // oldest is the age of the oldest datapoint used, from 1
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
	case oldest >= r.m: // too few datapoints, but the metric has done nothing but breach for m periods
		d.state = cloudwatch.StateAlarm
	}
	return d
}
