package cloudwatch

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"time"

	"holdfast.internal/internal/pure/metricdata"
	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/clustertime"
	"holdfast.internal/pure/fields"
)

// MaxSeries is how many series of custom metrics an account can have. It is a share.Limit.
// A series is a metric with one unit.
const MaxSeries = 1000

// PutMetricData adds datapoints to the metric history of every node, or fails with TooManySeries and
// adds none. The state has no datapoints, only the series that are in use.
type PutMetricData struct {
	metricdata.Batch
	Retention time.Duration // how long its series count against MaxSeries
}

// series is a custom metric with one unit. It counts against MaxSeries until it expires.
type series struct {
	id      [sha256.Size]byte // hash of the account, metric and unit, which can be kilobytes long
	expires clustertime.Time
	account string // empty if the series was last used before share.Version
}

func (s series) compare(other series) int { return bytes.Compare(s.id[:], other.id[:]) }

// putMetricData applies c. It removes expired series only when it needs space, so expiry needs no ticks.
func (s *State) putMetricData(e fsm.Entry, c PutMetricData) error {
	used := c.series(e)
	if !fits(e.Version(), s.series, used) {
		live := s.liveSeries(e.Now())
		if !fits(e.Version(), live, used) {
			return &Error{Code: TooManySeries}
		}
		s.series = live
	}
	for _, one := range used {
		if i, found := slices.BinarySearchFunc(s.series, one, series.compare); found {
			s.series[i] = one
		} else {
			s.series = slices.Insert(s.series, i, one)
		}
	}
	e.Emit(c.Batch)
	return nil
}

// series returns the distinct series of the command.
func (c PutMetricData) series(e fsm.Entry) (list []series) {
	one := series{expires: e.Now().Add(c.Retention)}
	if e.Version() >= share.Version {
		one.account = c.Account
	}
	var name fields.Walk
	for _, d := range c.Data {
		name.Data = name.Data[:0]
		name.Text(c.Account)
		metricFields(&name, d.Metric)
		name.Text(d.Unit)
		one.id = sha256.Sum256(name.Data)
		list = append(list, one)
	}
	slices.SortFunc(list, series.compare)
	return slices.Compact(list)
}

// fits reports whether the series that one account uses can be added to the known ones. Both lists are sorted.
func fits(version uint32, known, used []series) bool {
	added := 0
	for _, one := range used {
		if _, found := slices.BinarySearchFunc(known, one, series.compare); !found {
			added++
		}
	}
	return added == 0 || len(known)+added <= MaxSeries || added <= share.Limit(MaxSeries).Free(version, seriesUsage(known), used[0].account)
}

func (s *State) liveSeries(now clustertime.Time) []series {
	return slices.DeleteFunc(slices.Clone(s.series), func(one series) bool { return one.expires <= now })
}

func seriesUsage(list []series) share.Usage {
	return share.Count(list, func(one series) string { return one.account })
}

// SeriesUsage returns how many series each account has. Those last used before share.Version are under "".
func SeriesUsage(v fsm.View, now clustertime.Time) share.Usage {
	return seriesUsage(stateOf(v).liveSeries(now))
}

func seriesFields(f *fields.Walk, s series) series {
	f.Fixed(s.id[:])
	s.expires = fields.Time(f, s.expires)
	if f.Since(share.Version) {
		s.account = f.Name(s.account)
	}
	return s
}

func datumFields(f *fields.Walk, d metricdata.Datum) metricdata.Datum {
	d.Metric = metricFields(f, d.Metric)
	d.Unit = f.Text(d.Unit)
	d.At = fields.Time(f, d.At)
	d.Count = floatFields(f, d.Count)
	d.Sum = floatFields(f, d.Sum)
	d.Min = floatFields(f, d.Min)
	d.Max = floatFields(f, d.Max)
	return d
}

func putMetricDataFields(f *fields.Walk, c PutMetricData) PutMetricData {
	c.Account = f.Text(c.Account)
	c.Data = fields.Slice(f, c.Data, datumFields)
	c.Retention = f.Duration(c.Retention)
	return c
}
