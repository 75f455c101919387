package metricquery

import (
	"cmp"
	"errors"
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"holdfast.internal/internal/cluster/metricstore"
	"holdfast.internal/internal/pure/metricdata"
)

// Plan is a list of parsed queries whose references are valid. It is immutable.
type Plan struct {
	queries []*query
	byID    map[string]*query
}

type query struct {
	metricdata.Query
	expression   // parsed form; its period is set to the query's effective period, which is 0 only for a constant
	defaultLabel string
	dynamicLabel []labelPart
}

var validID = regexp.MustCompile(`^[a-z][a-zA-Z0-9_]*$`)

// Compile parses the queries of a request. Its errors are of type [*Error].
func Compile(queries []metricdata.Query) (*Plan, error) {
	if len(queries) == 0 || len(queries) > MaxQueries {
		return nil, errorf("There must be between 1 and %d queries.", MaxQueries)
	}
	p := &Plan{byID: make(map[string]*query, len(queries))}
	tokenCount := 0
	for _, source := range queries {
		q := &query{Query: source}
		switch {
		case !validID.MatchString(q.ID):
			return nil, errorf("The Id '%s' must match the pattern %s.", q.ID, validID)
		case p.byID[q.ID] != nil:
			return nil, errorf("The Id '%s' is not unique.", q.ID)
		case utf8.RuneCountInString(q.Expression) > MaxExpressionLength:
			return nil, q.wrap(errorf("The expression exceeds the limit of %d characters.", MaxExpressionLength))
		}
		input := expressionToken.FindAllString(q.Expression, -1)
		if tokenCount += len(input); tokenCount > maxTokens {
			return nil, errorf("The expressions exceed the limit of %d tokens in total.", maxTokens)
		}
		if err := q.parse(input); err != nil {
			return nil, q.wrap(err)
		}
		p.queries, p.byID[q.ID] = append(p.queries, q), q
	}
	resolved := map[*query]bool{}
	for _, q := range p.queries {
		if err := p.resolve(q, resolved); err != nil {
			return nil, err
		}
	}
	p.setDefaultLabels()
	return p, nil
}

func (q *query) parse(input []string) (err error) {
	if q.dynamicLabel, err = parseLabel(q.Label); err != nil {
		return err
	}
	switch m := q.MetricStat; {
	case (m == nil) == (q.Expression == ""):
		return errorf("Specify either MetricStat or Expression, but not both.")
	case m != nil && q.Period != 0 && q.Period != m.Period:
		return errorf("Period and MetricStat.Period must not differ.")
	case m != nil:
		q.expression = expression{root: metricStat(*m), period: m.Period}
		return cmp.Or(checkStatistic(m.Stat), checkPeriod(m.Period))
	case q.Period != 0 && !IsPeriod(q.Period):
		return checkPeriod(q.Period)
	}
	q.expression, err = parseExpression(input)
	q.period = cmp.Or(q.period, q.Period)
	return err
}

// wrap prefixes the message of an *Error with the ID of q. It returns other errors unchanged.
func (q *query) wrap(err error) error {
	if rejection, ok := errors.AsType[*Error](err); ok {
		return errorf("Error in query '%s': %s", q.ID, rejection.Message)
	}
	return err
}

// resolve checks the references of q. If q has no period, it inherits the period of its inputs. To detect cycles,
// resolved maps the queries that are still being resolved to false.
func (p *Plan) resolve(q *query, resolved map[*query]bool) error {
	if done, seen := resolved[q]; done {
		return nil
	} else if seen {
		return q.wrap(errorf("The expression depends on itself."))
	}
	resolved[q] = false
	var periods []int // distinct periods of the inputs; two are enough to detect a conflict
	add := func(input *query) {
		if input.period != 0 && len(periods) < 2 && !slices.Contains(periods, input.period) {
			periods = append(periods, input.period)
		}
	}
	for _, id := range q.references {
		input := p.byID[string(id)]
		if input == nil {
			return q.wrap(errorf("There is no query with the Id '%s'.", id))
		}
		if err := p.resolve(input, resolved); err != nil {
			return err
		}
		add(input)
	}
	for _, m := range q.metrics {
		for input := range p.metrics(m) {
			add(input)
		}
	}
	resolved[q] = true
	switch {
	case q.period != 0:
	case len(periods) == 1:
		q.period = periods[0]
	case len(periods) > 1:
		return q.wrap(errorf("The inputs have different periods. Set the Period of the expression."))
	case q.lookup != "":
		return q.wrap(errorf("%s needs a Period.", q.lookup))
	}
	return nil
}

// metrics yields the queries selected by the METRICS() call m.
func (p *Plan) metrics(m metrics) iter.Seq[*query] {
	return func(yield func(*query) bool) {
		for _, q := range p.queries {
			if q.MetricStat != nil && strings.Contains(q.ID, string(m)) && !yield(q) {
				return
			}
		}
	}
}

// Request is the context in which a plan is evaluated.
type Request struct {
	Store           *metricstore.Store
	Account, Region string
	Range           Range
	// Reserve, if set, is called with the total number of bytes needed, before they are allocated. The total includes
	// the encoded results, except for their points. If Reserve returns an error, the evaluation stops.
	Reserve func(bytes int) error
}

// Result is one time series of a query.
type Result struct {
	ID, Label string
	Points    []Point // oldest first
	Notes

	grid grid
}

// Start returns the first minute of Points[i].
func (r *Result) Start(i int) metricstore.Minute { return r.grid.start(i) }

// Evaluate returns the results of the queries that have ReturnData set, in query order. Each such query yields at least
// one result. An error is an [*Error], or comes from r.Reserve.
func (p *Plan) Evaluate(r Request) ([]Result, error) {
	e := &evaluation{cost: cost{maxSteps: maxSteps, reserve: r.Reserve}, plan: p, store: r.Store, account: r.Account, region: r.Region}
	var results []Result
	for _, q := range p.queries {
		if !q.ReturnData {
			continue
		}
		g := r.Range.grid(minutesOf(q.period))
		v, err := e.result(q, g)
		if err != nil {
			return nil, q.wrap(err)
		}
		for _, s := range v.series {
			if err := e.allocate(resultSize + len(q.ID) + escapedSize*len(s.label)); err != nil {
				return nil, q.wrap(err)
			}
			results = append(results, Result{q.ID, s.label, s.points, v.notes, g})
		}
	}
	return results, nil
}

// result returns the value of q without removed series. An empty array becomes one empty series.
func (e *evaluation) result(q *query, g grid) (value, error) {
	v, err := e.query(q, g)
	if err != nil {
		return value{}, err
	}
	if v.kind == scalarKind {
		return value{}, errorf("The result must be a time series or an array of time series, not a scalar.")
	}
	if v.series, err = e.clone(v.series); err != nil {
		return value{}, err
	}
	if v.series = slices.DeleteFunc(v.series, func(s series) bool { return s.removed }); len(v.series) == 0 {
		v.series, err = e.label(q, value{kind: seriesKind, series: make([]series, 1)}, g)
	}
	return v, err
}
