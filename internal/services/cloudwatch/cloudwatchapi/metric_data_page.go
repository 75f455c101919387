package cloudwatchapi

import (
	"iter"
	"math"
	"slices"
	"strconv"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/cloudwatch/metricquery"
)

// dataPage is one page of GetMetricData. The data points of all results are ordered by time and then
// by result, so a token stays valid while minutes are added and expire, and when EndTime moves, as
// Grafana's does.
type dataPage struct {
	ascending bool
	limit     int
	first     int64 // the position of the first data point; firstPage if there is no token
}

const firstPage = math.MinInt64

// resultPart is what a page has of a result.
type resultPart struct {
	*metricquery.Result
	points []int // indexes of Points, in the order of the scan
	more   bool  // it continues on a later page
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
	const maxResults = 1 << 20 // more than fit into the memory limit of a request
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

// cut returns the contents of the page, and the token of the next one, if any. The first page has
// all results, and later ones have those that were not complete.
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
