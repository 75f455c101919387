package metricrecorder

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"holdfast.internal/internal/cluster/metricstore"
)

// maxCounts limits the counts that a member reports per source and minute, to bound the response size. If a source has
// more, its locally counted columns are unknown for that minute.
const maxCounts = 25_000

// Members reaches the other members of the cluster.
type Members interface {
	// Leader returns the name of the leader as far as this node knows, or "".
	Leader() string
	// Self returns the name of this node.
	Self() string
	// Call sends a request to Recorder.Respond on all other live members, and returns the responses by member name.
	// Members that fail, or whose release lacks this call, are omitted.
	Call(ctx context.Context, request []byte) map[string][]byte
}

// report holds the events that one member counted in one minute. Members exchange per-minute counts rather than running
// totals, so that all record the same sums and a restart cannot look like a change.
type report struct {
	Uptime time.Duration      `json:"uptime"`
	Counts map[string][]Count `json:"counts"` // by schema name; no entry if a schema's counts are unknown
}

// localCounts caches this member's report for the most recent minute.
type localCounts struct {
	startedAt time.Duration

	mu     sync.Mutex
	minute metricstore.Minute
	report report
}

// localReport returns this member's report for minute m. The first call for m takes the counts and so ends the minute.
// That call may come from another member whose clock is slightly ahead.
func (r *Recorder) localReport(m metricstore.Minute) report {
	l := &r.local
	l.mu.Lock()
	defer l.mu.Unlock()
	if m < l.minute {
		return report{}
	}
	if m > l.minute {
		spansMinutes := l.minute != 0 && m > l.minute+1
		l.minute, l.report = m, report{Counts: map[string][]Count{}}
		for _, s := range r.sources {
			if s.TakeLocal == nil {
				continue
			}
			if counts := s.TakeLocal(r.config.Node); !spansMinutes && len(counts) <= maxCounts {
				l.report.Counts[s.Schema.Name] = counts
			}
		}
	}
	l.report.Uptime = r.config.Elapsed() - l.startedAt
	return l.report
}

// Respond handles a Members.Call from another member. The request is a minute number in decimal.
func (r *Recorder) Respond(request []byte) []byte {
	m, err := strconv.ParseInt(string(request), 10, 64)
	if err != nil || metricstore.Minute(m) > r.lastEnded()+1 {
		return nil
	}
	response, _ := json.Marshal(r.localReport(metricstore.Minute(m))) // marshaling these types cannot fail
	return response
}

// checkpoint records which member was the leader at the time a minute was sampled.
type checkpoint struct {
	at     time.Duration
	leader string
}

func (r *Recorder) checkpoint() checkpoint {
	c := checkpoint{at: r.config.Elapsed()}
	if r.config.Members != nil {
		c.leader = r.config.Members.Leader()
	}
	return c
}

// memberCounts holds all members' reports for one minute. In the zero value, all counts are unknown.
type memberCounts struct {
	reports map[string]report // keyed by member name
	leaders []string          // the members without whose reports the sums are incomplete
}

// gather collects the members' reports for minute m, which lies between the checkpoints start and end. A follower that
// is down has counted nothing, so only the leaders at those checkpoints must respond.
func (r *Recorder) gather(ctx context.Context, m metricstore.Minute, start, end checkpoint) memberCounts {
	members := r.config.Members
	if members == nil {
		return memberCounts{reports: map[string]report{"": r.localReport(m)}, leaders: []string{""}}
	}
	reports := map[string]report{members.Self(): r.localReport(m)}
	ctx, cancel := context.WithTimeout(ctx, min(readTimeout, r.length()/2))
	defer cancel()
	for name, response := range members.Call(ctx, strconv.AppendInt(nil, int64(m), 10)) {
		var one report
		if json.Unmarshal(response, &one) == nil {
			reports[name] = one
		}
	}
	if reports[start.leader].Uptime < end.at-start.at {
		delete(reports, start.leader) // that leader restarted during the minute and lost some counts
	}
	return memberCounts{reports: reports, leaders: []string{start.leader, end.leader}}
}

type seriesKey struct{ account, dimensions string }

func keyOf(account string, dimensions []string) seriesKey {
	return seriesKey{account, strings.Join(dimensions, "\x00")}
}

// addTo adds the counts of a source to its readings. It reports false if they are incomplete.
func (mc memberCounts) addTo(s *Source, readings []metricstore.Reading) bool {
	isMissing := func(member string) bool {
		_, ok := mc.reports[member].Counts[s.Schema.Name]
		return !ok
	}
	if len(mc.leaders) == 0 || slices.ContainsFunc(mc.leaders, isMissing) {
		return false
	}
	bySeries := map[seriesKey][]Count{}
	for _, one := range mc.reports {
		for _, c := range one.Counts[s.Schema.Name] {
			key := keyOf(c.Account, c.Dimensions)
			bySeries[key] = append(bySeries[key], c)
		}
	}
	columns := s.localColumns()
	for _, reading := range readings {
		for _, c := range bySeries[keyOf(reading.Account, reading.Dimensions)] {
			if c.Column >= 0 && columns>>c.Column&1 == 1 { // a newer release may have more columns
				reading.Values[c.Column] += c.Value
			}
		}
	}
	return true
}
