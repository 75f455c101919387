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

// maxCounts is how many local counts of one source a member reports for a minute. It bounds the
// size of the response. With more, these columns are unknown for the minute.
const maxCounts = 25_000

// Members reaches the other members of the cluster.
type Members interface {
	// Leader returns the name of the member that leads as far as this node knows, or "".
	Leader() string
	// Self returns the name of this node.
	Self() string
	// Call passes a request to Recorder.Respond on all other members that are up, and returns the
	// responses by member. One that fails, or runs a release without the call, has none.
	Call(ctx context.Context, request []byte) map[string][]byte
}

// report has the events that one member counted in one minute. Members exchange these rather than
// running totals, so all of them record the same sums, and a restart cannot look like a change.
type report struct {
	Uptime time.Duration      `json:"uptime"`
	Counts map[string][]Count `json:"counts"` // by schema name; no entry if they are not known
}

// localCounts has this member's report of the newest minute.
type localCounts struct {
	startedAt time.Duration

	mu     sync.Mutex
	minute metricstore.Minute
	report report
}

// localReport returns this member's report of minute m. The first caller, which may be another
// member whose clock is slightly ahead, ends the minute.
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

// Respond serves Members.Call of another member. The request is the number of a minute.
func (r *Recorder) Respond(request []byte) []byte {
	m, err := strconv.ParseInt(string(request), 10, 64)
	if err != nil || metricstore.Minute(m) > r.lastEnded()+1 {
		return nil
	}
	response, _ := json.Marshal(r.localReport(metricstore.Minute(m))) // its types cannot fail
	return response
}

// checkpoint is who led when a minute was read.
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

// memberCounts has the reports of one minute. The zero value knows no counts.
type memberCounts struct {
	reports map[string]report // by member
	leaders []string          // the members without whose reports the sums are incomplete
}

// gather collects the reports of minute m, which was between two checkpoints. A follower that is
// down has counted nothing, so only the leaders at its start and its end must respond.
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
		delete(reports, start.leader) // it has restarted, and lost a part of its counts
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
