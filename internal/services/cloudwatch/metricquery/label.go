package metricquery

import (
	"regexp"
	"strconv"
	"strings"

	"holdfast.internal/internal/pure/metricdata"
)

var (
	labelVariable  = regexp.MustCompile(`\$\{[^}]*\}`)
	labelDimension = regexp.MustCompile(`^\$\{PROP\('Dim\.(.+)'\)\}$`)
)

// labelInput holds the values that the variables in a dynamic label can refer to.
type labelInput struct {
	*series         // the series being labeled, which still has its default label
	account, region string
	period          int // in seconds
}

// labelPart returns a literal part of a label, or the value of a variable.
type labelPart func(labelInput) string

var labelVariables = map[string]labelPart{
	"${LABEL}":              func(in labelInput) string { return in.label },
	"${PROP('AccountId')}":  func(in labelInput) string { return in.account },
	"${PROP('MetricName')}": func(in labelInput) string { return in.metric.Name },
	"${PROP('Namespace')}":  func(in labelInput) string { return in.metric.Namespace },
	"${PROP('Period')}":     func(in labelInput) string { return strconv.Itoa(in.period) },
	"${PROP('Region')}":     func(in labelInput) string { return in.region },
	"${PROP('Stat')}":       func(in labelInput) string { return in.stat },
}

// parseLabel returns the parts of a dynamic label, and nil for a label without variables.
func parseLabel(label string) ([]labelPart, error) {
	if len(label) > maxLabelLength {
		return nil, errorf("The label exceeds the limit of %d bytes.", maxLabelLength)
	}
	variables := labelVariable.FindAllString(label, -1)
	if variables == nil {
		return nil, nil
	}
	var parts []labelPart
	for i, literal := range labelVariable.Split(label, -1) {
		parts = append(parts, func(labelInput) string { return literal })
		if i < len(variables) {
			part := parseLabelVariable(variables[i])
			if part == nil {
				return nil, unsupported(variables[i] + " in labels")
			}
			parts = append(parts, part)
		}
	}
	return parts, nil
}

func parseLabelVariable(variable string) labelPart {
	match := labelDimension.FindStringSubmatch(variable)
	if match == nil {
		return labelVariables[variable]
	}
	return func(in labelInput) string {
		for _, d := range in.metric.Dimensions {
			if d.Name == match[1] {
				return d.Value
			}
		}
		return ""
	}
}

// setDefaultLabels gives each query a default label. An expression gets its ID. A metric gets its name, followed by its
// statistic and its period if these differ among the metrics of the request.
func (p *Plan) setDefaultLabels() {
	var first *metricdata.MetricStat
	var stats, periods bool
	for q := range p.metrics("") {
		if first == nil {
			first = q.MetricStat
		}
		stats = stats || q.MetricStat.Stat != first.Stat
		periods = periods || q.MetricStat.Period != first.Period
	}
	for _, q := range p.queries {
		q.defaultLabel = q.ID
		if m := q.MetricStat; m != nil {
			q.defaultLabel = m.Metric.Name
			if stats {
				q.defaultLabel += " " + m.Stat
			}
			if periods {
				q.defaultLabel += " " + strconv.Itoa(m.Period)
			}
		}
	}
}

// label returns a labeled copy of the series in v, which is the value of q. Array elements already have labels, so a
// static label is prepended to them.
func (e *evaluation) label(q *query, v value, g grid) ([]series, error) {
	all, err := e.clone(v.series)
	if err != nil {
		return nil, err
	}
	for i := range all {
		s := &all[i]
		if v.kind != arrayKind {
			s.label = q.defaultLabel
		}
		var parts []string
		switch {
		case q.dynamicLabel != nil:
			for _, part := range q.dynamicLabel {
				parts = append(parts, part(labelInput{s, e.account, e.region, g.period * 60}))
			}
		case q.Label == "":
			parts = []string{s.label}
		case v.kind == arrayKind:
			parts = []string{q.Label, " ", s.label}
		default:
			parts = []string{q.Label}
		}
		for _, part := range parts {
			if err := e.allocate(len(part)); err != nil {
				return nil, err
			}
		}
		s.label = strings.Join(parts, "")
	}
	return all, nil
}
