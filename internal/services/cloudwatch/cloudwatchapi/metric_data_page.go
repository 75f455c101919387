package cloudwatchapi

import (
	"iter"
	"math"
	"slices"
	"strconv"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
)

// dataPage is one page of a GetMetricData response. Data points are ordered by time and then by result. A page token
// therefore stays valid as minutes are added or expire, and when EndTime changes between requests, as with Grafana.
type dataPage struct {
	ascending bool
	limit     int
	first     int64 // position of the page's first data point, or firstPage if the request has no token
}

const firstPage = math.MinInt64

// resultPart is the portion of a result that falls on one page.
type resultPart struct {
	*metricquery.Result
	points []int // indexes into Points, in ScanBy order
	more   bool  // the result continues on a later page
}

func (p *dataPage) scope() string { return "GetMetricData " + strconv.FormatBool(p.ascending) }

// resume sets the start of the page, and reports whether the token is empty or valid.
func (p *dataPage) resume(token string) bool {
	if token == "" {
		p.first = firstPage
		return true
	}
	text, ok := awsapi.ReadPageToken(token, p.scope())
	first, err := strconv.ParseInt(text, 10, 64)
	p.first = first
	return ok && err == nil
}

// scan yields the index and the position of each data point of results[n] that is not on an earlier page.
func (p *dataPage) scan(results []metricquery.Result, n int) iter.Seq2[int, int64] {
	const maxResults = 1 << 20 // exceeds the number of results that fit in a request's memory limit
	points, direction := slices.Backward(results[n].Points), int64(-1)
	if p.ascending {
		points, direction = slices.All(results[n].Points), 1
	}
	return func(yield func(int, int64) bool) {
		for i, point := range points {
			position := direction*int64(results[n].Start(i))*maxResults + int64(n)
			if point.State == metricquery.Present && position >= p.first && !yield(i, position) {
				return
			}
		}
	}
}

// cut returns the contents of the page and the next page's token, if any. The first page lists every result; later
// pages list only the results that have data points on them.
func (p *dataPage) cut(results []metricquery.Result) (parts []resultPart, token string) {
	var positions []int64
	for n := range results {
		for _, position := range p.scan(results, n) {
			positions = append(positions, position)
		}
	}
	next := int64(math.MaxInt64)
	if len(positions) > p.limit {
		slices.Sort(positions)
		next = positions[p.limit]
		token = awsapi.PageToken(p.scope(), strconv.FormatInt(next, 10))
	}
	for n := range results {
		part := resultPart{Result: &results[n]}
		for i, position := range p.scan(results, n) {
			if part.more = position >= next; part.more {
				break
			}
			part.points = append(part.points, i)
		}
		if p.first == firstPage || part.points != nil {
			parts = append(parts, part)
		}
	}
	return parts, token
}
