package cluster

import (
	"time"

	"holdfast.internal/internal/services/cloudwatch"
	"holdfast.internal/raftfsm"
	"holdfast.internal/sqs"
)

// simClockError bounds the difference between a node's cluster time and virtual time when there is no clock skew.
const simClockError = 200 * time.Millisecond

// simMetricTruth derives the expected metrics of simAlarms from the committed entries, independently of any node. A
// period can have several correct values, because an entry takes effect at some time between its creation and its
// commit, and a node may sample a minute until the next minute ends.
type simMetricTruth struct {
	created simEffect   // creation of simWatchedQueue
	depths  []simEffect // number of visible messages in simWatchedQueue after each change
	sends   []simEffect
	puts    []simEffect // data points of the custom metric
}

// simEffect is a metric value caused by a log entry, which took effect between earliest and latest.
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

// simPeriod records which results a correct node may see for one period of a metric.
type simPeriod struct{ breaching, healthy, missing bool }

// possibleStates returns the states that an alarm made by simAlarm may enter for the period that begins at start. The
// state depends on the latest period that has data.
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

// gauge returns the possible results for the maximum queue depth in a period, sampled once a minute.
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

// counter returns the possible results for the number of sends in a period.
func (truth *simMetricTruth) counter(from, to time.Time) simPeriod {
	p := simPeriod{healthy: true, missing: truth.created.latest.After(to)}
	for _, e := range truth.sends {
		p.breaching = p.breaching || e.latest.After(from) && e.earliest.Before(to.Add(simMinute))
		p.healthy = p.healthy && (e.earliest.Before(from.Add(simMinute)) || e.latest.After(to))
	}
	return p
}

// custom returns the possible results for the maximum of the custom metric's values stamped within a period. The
// evaluator may have missed values that were committed after the period ended.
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
