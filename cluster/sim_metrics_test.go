package cluster

import (
	"time"

	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simClockError is how far a node's cluster time may be from the bubble's time, without clock skew.
const simClockError = 200 * time.Millisecond

// simMetricTruth derives the metrics of simAlarms from the committed entries, without any node's
// history. An entry takes effect at some time between its creation and its commit, and a node may
// sample a minute until the next one ends. So a period can have several correct values.
type simMetricTruth struct {
	created simEffect   // of simWatchedQueue
	depths  []simEffect // its visible messages after each change
	sends   []simEffect
	puts    []simEffect // of the custom metric
}

// simEffect is a value that a log entry caused.
type simEffect struct {
	value            float64
	earliest, latest time.Time
	stamp            time.Time // the entry's cluster time
}

func newSimMetricTruth(entries []*simEntry) *simMetricTruth {
	truth, depth := &simMetricTruth{}, 0.0
	for _, e := range entries {
		if e.applied == nil {
			continue
		}
		effect := simEffect{earliest: e.AppendedAt.Add(-simClockError), latest: e.committedAt.Add(simClockError)}
		for _, step := range e.steps {
			switch {
			case step.Queue.Name != simWatchedQueue:
				continue
			case step.Kind == raftfsm.StepSent:
				depth++
				truth.sends = append(truth.sends, effect)
			case step.Kind == raftfsm.StepReceived:
				depth--
			}
			effect.value = depth
			truth.depths = append(truth.depths, effect)
		}
		for _, x := range e.operations {
			if !x.tookEffect() {
				continue
			}
			switch c := x.command.(type) {
			case cloudwatch.PutMetricData:
				effect.value, effect.stamp = c.Data[0].Max, time.UnixMilli(int64(e.at))
				truth.puts = append(truth.puts, effect)
			case sqs.CreateQueue:
				if c.Queue.Name == simWatchedQueue && truth.created.latest.IsZero() {
					truth.created = effect
				}
			}
		}
	}
	return truth
}

// simPeriod is what a correct node can have for a period.
type simPeriod struct{ breaching, healthy, missing bool }

// possibleStates returns the states to which an alarm of simAlarm can change for the period at start.
// It follows the newest period that has data.
func (truth *simMetricTruth) possibleStates(c *cloudwatch.Config, start time.Time) map[cloudwatch.StateValue]bool {
	length, periods := time.Duration(c.Stat.Period/60)*simMinute, 3
	if c.Stat.Period == 60 {
		periods = 6
	}
	read := map[string]func(from, to time.Time) simPeriod{
		simGauge.Metric.Name: truth.gauge, simCounter.Metric.Name: truth.counter, simCustom.Metric.Name: truth.custom,
	}[c.Stat.Metric.Name]
	states, end := map[cloudwatch.StateValue]bool{}, start.Add(length)
	for range periods {
		p := read(end.Add(-length), end)
		if p.breaching {
			states[cloudwatch.StateAlarm] = true
		}
		if p.healthy {
			states[cloudwatch.StateOK] = true
		}
		if end = end.Add(-length); !p.missing {
			return states
		}
	}
	switch c.TreatMissingData {
	case cloudwatch.TreatAsMissing:
		states[cloudwatch.StateInsufficientData] = true
	case cloudwatch.TreatAsBreaching:
		states[cloudwatch.StateAlarm] = true
	case cloudwatch.TreatAsNotBreaching:
		states[cloudwatch.StateOK] = true
	}
	return states
}

// gauge is the maximum of one sample for each minute.
func (truth *simMetricTruth) gauge(from, to time.Time) simPeriod {
	p := simPeriod{healthy: true, missing: truth.created.latest.After(to)}
	for end := from.Add(simMinute); !end.After(to); end = end.Add(simMinute) {
		empty, filled := true, false
		for _, e := range truth.depths {
			switch {
			case e.latest.Before(end):
				empty, filled = e.value == 0, e.value > 0
			case e.earliest.Before(end.Add(simMinute)):
				empty, filled = empty || e.value == 0, filled || e.value > 0
			}
		}
		p.breaching, p.healthy = p.breaching || filled, p.healthy && empty
	}
	return p
}

// counter is the number of sends between two samples.
func (truth *simMetricTruth) counter(from, to time.Time) simPeriod {
	p := simPeriod{healthy: true, missing: truth.created.latest.After(to)}
	for _, e := range truth.sends {
		p.breaching = p.breaching || e.latest.After(from) && e.earliest.Before(to.Add(simMinute))
		p.healthy = p.healthy && (e.earliest.Before(from.Add(simMinute)) || e.latest.After(to))
	}
	return p
}

// custom is the maximum of the values that have their timestamp in the period. The evaluator may not
// have seen those that were committed after it.
func (truth *simMetricTruth) custom(from, to time.Time) simPeriod {
	var p simPeriod
	var seen, seenBreach bool
	for _, e := range truth.puts {
		if !e.stamp.Before(from) && e.stamp.Before(to) {
			p.breaching, p.healthy = p.breaching || e.value > 0, p.healthy || e.value == 0
			if e.latest.Before(to) {
				seen, seenBreach = true, seenBreach || e.value > 0
			}
		}
	}
	p.healthy, p.missing = p.healthy && !seenBreach, !seen
	return p
}
