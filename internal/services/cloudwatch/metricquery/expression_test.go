package metricquery

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/internal/pure/metricdata"
)

func checkExpressions(t *testing.T, h *history, cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		if results, err := try(h.request(), withInputs(text)...); err != nil || formatAll(results) != want {
			t.Errorf("%s: got %q, %v; want %q", text, formatAll(results), err, want)
		}
	}
}

func TestMetricMath(t *testing.T) {
	checkExpressions(t, historyOf("6 4 - - 0", "2 - 8 - 0", "- - - - -"), map[string]string{
		"m1":                          "6 4 - - 0",
		"m1+m2":                       "8 4 8 - 0",
		"m1/m2":                       "3 - 0 - -",
		"m1 - 1 - 1":                  "4 2 - - -2",
		"1+m1*2":                      "13 9 - - 1",
		"(1+m1)*.2e1":                 "14 10 - - 2",
		"-m1":                         "-6 -4 - - 0",
		"m1*1e308":                    "- - - - 0",
		"m1 == 4 OR m2 > 2 && m2 < 9": "0 1 1 - 0",
		"m1 != 4 AND m1 <= 6 || 0":    "1 0 - - 1",
		"m1/PERIOD(m1)*60":            "6 4 - - 0",
		"m1-MAX(m1)":                  "0 -2 - - -6",
		"m2*SUM(m1)+MIN(m2)":          "20 - 80 - 0",
		"m1/AVG(m1-m2)":               "- - - - -",
		"m1+AVG(m2*3)":                "16 14 - - 10",
		"SUM([m1,m2])":                "8 4 8 - 0",
		"AVG([m1,m2])":                "4 2 4 - 0",
		"MIN([m1,m2])":                "2 4 8 - 0",
		"MAX(METRICS())":              "6 4 8 - 0",
		`SUM([METRICS("2"),m2])`:      "4 - 16 - 0",
		"[m1,m2]*10":                  "60 40 - - 0; 20 - 80 - 0",
		"m1+[m2,m3]":                  "8 4 8 - 0; 6 4 - - 0",
		"FILL(m1,7)":                  "6 4 7 7 0",
		"FILL(m1,m2)":                 "6 4 8 - 0",
		"FILL([m1,m3],REPEAT)":        "6 4 4 4 0; - - - - -",
		"REMOVE_EMPTY(METRICS())":     "6 4 - - 0; 2 - 8 - 0",
		"AVG(REMOVE_EMPTY([m1,m3]))":  "6 4 - - 0",
		"REMOVE_EMPTY([m3])":          "",
	})
}

func TestSeriesFunctions(t *testing.T) {
	checkExpressions(t, historyOf("60 180 - 60 0", "- 1 - - 100", "1 ? 3 - 5"), map[string]string{
		"ABS(m2-m1)":                  "60 179 - 60 100",
		"ABS(-2)*m2":                  "- 2 - - 200",
		"CEIL(m1/100)":                "1 2 - 1 0",
		"FLOOR(m1/100)":               "0 1 - 0 0",
		"LOG10(m2)":                   "- 0 - - 2",
		"FLOOR(LOG(m1))":              "4 5 - 4 -",
		"-m2^2*2":                     "- -2 - - -20000",
		"m2*2^3^2":                    "- 512 - - 51200",
		"m2^-1":                       "- 1 - - 0.01",
		"DIFF(m1)":                    "- 120 - -120 -60",
		"DIFF_TIME(m1)":               "- 60 - 120 60",
		"RATE(m1)":                    "- 2 - -1 -1",
		"RATE(m1+m1)":                 "- 4 - -2 -2",
		"DIFF([m1,m2])":               "- 120 - -120 -60; - - - - 99",
		"DIFF(m3)":                    "- ? ? - 2",
		"FILL(m2,LINEAR)":             "- 1 34 67 100",
		"FILL(m3,LINEAR)":             "1 ? 3 4 5",
		"FILL(m2+m3*0,LINEAR)":        "0 ? 0 50 100",
		"FILL(IF(m3>3,m3),LINEAR)":    "- ? ? ? 5",
		"TIME_SERIES(MAX(m2))":        "100 100 100 100 100",
		"MINUTE(m3)":                  "0 ? 2 3 4", // the history begins on Friday, 2027-01-15, at 08:00
		"HOUR(m2)*10+DAY(m2)":         "85 85 85 85 85",
		"YEAR(m2)-MONTH(m2)*DATE(m2)": "2012 2012 2012 2012 2012",
		"EPOCH(m2)-1800000000":        "0 60 120 180 240",
	})
}

// The inputs and results are the examples in "Using metric math" of the CloudWatch User Guide.
func TestMetricMathAsDocumented(t *testing.T) {
	checkExpressions(t, historyOf("30 20 0 0", "20 - 20 -"), map[string]string{
		"(m1 < m2)":             "0 0 1 0",
		"(m1 >= 30)":            "1 0 0 0",
		"(m1 > 15 AND m2 > 15)": "1 0 0 0",
	})
	checkExpressions(t, historyOf("1 1 0 0 -", "30 - 0 0 30", "0 0 20 - 20"), map[string]string{
		"IF(m1, m2, m3)": "30 0 20 - -",
		"IF(m1, 5, m3)":  "5 5 20 - -",
		"IF(m1, m2, 5)":  "30 0 5 5 -",
		"IF(m1, m2)":     "30 0 - - -",
		"IF(1, m2, m3)":  "30 - 0 0 30",
	})
}

func TestUnknownPeriodsNeverGetAValue(t *testing.T) {
	checkExpressions(t, historyOf("1 ? - 4 -", "2 2 2 ? 2", "- - ? - -"), map[string]string{
		"m1+m2":                      "3 ? 2 ? 2",
		"m1*0":                       "0 ? - 0 -",
		"m2 OR m1":                   "1 ? 1 ? 1",
		"FILL(m1,0)":                 "1 ? 0 4 0",
		"FILL(m1,REPEAT)":            "1 ? ? 4 4",
		"IF(m2,5,m1)":                "5 ? 5 ? 5",
		"MAX([m1,m2])":               "2 ? 2 ? 2",
		"SUM(REMOVE_EMPTY([m2,m3]))": "2 2 ? ? 2",
		"REMOVE_EMPTY([m2,m3])":      "2 2 2 ? 2",
		"m2+MAX(m3)":                 "? ? ? ? ?",
		`FILL(SUM(METRICS("x")),m2)`: "? ? ? ? ?",
	})
}

func TestExpressionReadsInputsAtItsPeriod(t *testing.T) {
	h := historyOf("1 2 3 4")
	queries := []metricdata.Query{returned(statOf("m1", "A", maximum, 60)), statOf("m2", "A", sum, 240), returned(expressionOf("e", "m1+m2"))}
	_, err := try(h.request(), queries...)
	wantRejection(t, "two periods", err, "different periods")
	queries[2].Period = 120
	if got := formatAll(evaluate(t, h.request(), queries...)); got != "1 2 3 4; 5 11" {
		t.Errorf("got %s", got)
	}
}

func TestRejectedExpressions(t *testing.T) {
	const search = `SEARCH('{AWS/SQS,QueueName} %s', 'Sum', 60)`
	h := historyOf("1")
	for text, want := range map[string]string{
		"ANOMALY_DETECTION_BAND(m1)": "Error in query 'e': Holdfast does not support the function ANOMALY_DETECTION_BAND.",
		"sum(m1)":                    "the function sum",
		"m1+RATE(1)":                 "argument of RATE",
		"ABS(m1,m2)":                 "number of arguments for ABS",
		"TIME_SERIES(m1)":            "must be a scalar",
		"m1+":                        "expected an operand, found the end",
		"m1 m2":                      "expected the end, found 'm2'",
		"(m1":                        "expected ')'",
		" ":                          "expected an operand",
		"m1*1e999":                   "Invalid number",
		"m4":                         "no query with the Id 'm4'",
		"e+1":                        "depends on itself",
		"AVG(m1)":                    "not a scalar",
		"SUM(m1,m2)":                 "number of arguments for SUM",
		"SUM(1)+m1":                  "argument of SUM",
		"FILL(1,m1)":                 "argument of FILL",
		"m1/PERIOD([m1])":            "argument of PERIOD",
		"[m1,1]":                     "only time series",
		"[m1]+[m2]":                  "Two arrays",

		strings.Repeat("-", maxNesting) + "m1": "32 levels",
		strings.Repeat("1^", 1000) + "m1":      "32 levels",
		strings.Repeat("(", 2000):              "32 levels",
		strings.Repeat("m1+", 683):             "2048 characters",

		fmt.Sprintf(search, `MetricName=A`):                       "partial matches",
		fmt.Sprintf(search, `NOT "q"`):                            "NOT in SEARCH",
		fmt.Sprintf(search, `"A" OR "B"`):                         "OR in SEARCH",
		fmt.Sprintf(search, `(MetricName="A" OR MetricName="B")`): "OR in SEARCH",
		fmt.Sprintf(search, `:aws.AccountId="1"`):                 ":aws.AccountId",
		fmt.Sprintf(search, `"A`):                                 "Syntax error",
		`SEARCH('', 'Sum', 60)`:                                   "Syntax error",
		`SEARCH('"A"', 'p99', 60)`:                                "statistic 'p99'",
		`SEARCH('"A"', 'Sum', 61)`:                                "not 61",
		`SEARCH('"A"', 'Sum')`:                                    "SEARCH needs a Period",

		`SELECT MAX(A) FROM "AWS/SQS"`:                        "SELECT needs a Period",
		`SELECT MEDIAN(A) FROM "AWS/SQS"`:                     "MEDIAN",
		`SELECT MAX(A) FROM "AWS/SQS" GROUP BY QueueName`:     "GROUP BY",
		`SELECT MAX(A) FROM "AWS/SQS" order by MAX()`:         "ORDER BY",
		`SELECT MAX(A) FROM "AWS/SQS" LIMIT 1`:                "LIMIT",
		`SELECT MAX(A) FROM "AWS/SQS" WHERE QueueName != 'q'`: "!= in the WHERE clause",
		`SELECT MAX(A)`: "expected 'FROM'",
	} {
		_, err := try(h.request(), withInputs(text)...)
		wantRejection(t, text, err, want)
	}
}

func TestRejectedQueries(t *testing.T) {
	m1 := statOf("m1", "A", sum, 60)
	for want, queries := range map[string][]metricdata.Query{
		"between 1 and 500": nil,
		"must match":        {statOf("M1", "A", sum, 60)},
		"not unique":        {m1, m1},
		"not both":          {{ID: "m1", MetricStat: m1.MetricStat, Expression: "1"}},
		"Specify either":    {{ID: "m1"}},
		"must not differ":   {{ID: "m1", MetricStat: m1.MetricStat, Period: 300}},
		"statistic 'p99'":   {statOf("m1", "A", "p99", 60)},
		"not 90":            {statOf("m1", "A", sum, 90)},
		"not 7":             {m1, {ID: "e", Expression: "m1", Period: 7}},
		"depends on itself": {expressionOf("a", "b"), expressionOf("b", "c"), expressionOf("c", "a")},
		"${MAX} in labels":  {{ID: "m1", MetricStat: m1.MetricStat, Label: "${MAX}"}},
		"1024 bytes":        {{ID: "m1", MetricStat: m1.MetricStat, Label: strings.Repeat("x", 1025)}},
	} {
		_, err := Compile(queries)
		wantRejection(t, want, err, want)
	}
}

func repeatQuery(n int, query func(id string, i int) metricdata.Query) (queries []metricdata.Query) {
	for i := range n {
		queries = append(queries, returned(query(fmt.Sprint("q", i), i)))
	}
	return queries
}

func TestCostIsBounded(t *testing.T) {
	h := historyOf(strings.Repeat("1 ", 180))
	// chain returns n queries, each computed from the previous query.
	chain := func(n int, text, label string) []metricdata.Query {
		return repeatQuery(n, func(id string, i int) metricdata.Query {
			if i == 0 {
				return statOf(id, "A", sum, 1)
			}
			return metricdata.Query{ID: id, Expression: strings.ReplaceAll(text, "x", fmt.Sprint("q", i-1)), Label: label}
		})
	}
	overMetrics := func(text string) []metricdata.Query {
		return repeatQuery(MaxQueries, func(id string, i int) metricdata.Query {
			if i%2 == 0 {
				return statOf(id, "A", sum, 1)
			}
			return expressionOf(id, text)
		})
	}
	for name, c := range map[string]struct {
		queries []metricdata.Query
		want    string
	}{
		"arrays that double": {chain(100, "[x,x]", ""), "exceed the limit"},
		"labels that double": {chain(100, "[x]", "${LABEL}${LABEL}"), "32 MiB"},
		"long expressions":   {chain(100, strings.Repeat("x+", 400)+"1", ""), "20000 tokens"},
		"many aggregates":    {overMetrics("SUM(METRICS())"), "50000 operations"},
		"many results":       {overMetrics("METRICS()*2"), "32 MiB"},
		"many cheap results": {overMetrics("METRICS()")[:300], "32 MiB"},
		"labels to escape":   {chain(4, "[x,x]", strings.Repeat("${LABEL}", 128)), "32 MiB"},
	} {
		_, err := try(h.request(), c.queries...)
		wantRejection(t, name, err, c.want)
	}

	// Shared inputs are computed once, and a long range costs no more than the retained part of it.
	r, reserved := h.request(), 0
	r.Range.Start, r.Range.End = -1e9, 4e9
	r.Reserve = func(bytes int) error { reserved = bytes; return nil }
	results := evaluate(t, r, chain(MaxQueries, "(x+x)/2", "")...)
	if got, want := format(results[MaxQueries-1].Points), "? ? ? ? ? "+strings.Repeat("1 ", 180)+"?"; got != want {
		t.Errorf("got %s", got)
	}
	if least := MaxQueries * 180 * pointSize; reserved < least {
		t.Errorf("reserved %d bytes for results of %d", reserved, least)
	}
	errFull := errors.New("full")
	r.Reserve = func(int) error { return errFull }
	if _, err := try(r, chain(MaxQueries, "x", "")...); !errors.Is(err, errFull) {
		t.Errorf("got %v, want the error of Reserve", err)
	}
}

func TestLabels(t *testing.T) {
	h := historyOf("1")
	labeled := func(q metricdata.Query, label string) metricdata.Query {
		q.Label, q.ReturnData = label, true
		return q
	}
	a := returned(statOf("a", "A", sum, 60))
	for want, queries := range map[string][]metricdata.Query{
		"A; B":                   {a, returned(statOf("b", "B", sum, 60))},
		"A Sum; A Minimum":       {a, returned(statOf("b", "A", minimum, 60))},
		"A 60; A 30":             {a, returned(statOf("b", "A", sum, 30))},
		"A Sum 60; A Minimum 30": {a, returned(statOf("b", "A", minimum, 30))},
		"A; e":                   {a, returned(expressionOf("e", "a*2"))},
		"depth; twice depth":     {labeled(a, "depth"), labeled(expressionOf("e", "METRICS()*2"), "twice")},
		"A; e of q":              {a, labeled(expressionOf("e", "a*2"), "${LABEL} of ${PROP('Dim.QueueName')}${PROP('Dim.Other')}")},
		"AWS/SQS A Sum 60 eu-west-1 " + account: {
			labeled(a, "${PROP('Namespace')} ${PROP('MetricName')} ${PROP('Stat')} ${PROP('Period')} ${PROP('Region')} ${PROP('AccountId')}"),
		},
	} {
		if got := labels(evaluate(t, h.request(), queries...)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// FuzzExpression checks that nothing panics, and that an alarm that compiles also evaluates.
func FuzzExpression(f *testing.F) {
	for _, seed := range []string{
		"IF(m1>1 AND m2, FILL(-m3,REPEAT), SUM(REMOVE_EMPTY([METRICS('m')]))/PERIOD(m1))",
		`SEARCH('{"AWS/SQS",QueueName} MetricName="A" QueueName=("q" OR "r") "q"','Sum',60)`,
		`SELECT MAX(A) FROM SCHEMA("AWS/SQS",QueueName) WHERE QueueName='q' AND X='y'`,
	} {
		for end := range len(seed) {
			f.Add(seed[:end+1])
		}
	}
	h := historyOf("1 ? -", "- 2 2", "3 3 3")
	f.Fuzz(func(t *testing.T, text string) {
		try(h.request(), withInputs(text)...)
		if a, err := CompileAlarm(withInputs(text)); err == nil && len(a.Evaluate(h.store, account, h.now, 3)) != 3 {
			t.Errorf("%s: wrong number of points", text)
		}
	})
}
