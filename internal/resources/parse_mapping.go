package resources

import (
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/internal/services/lambda/lambdaapi"
)

const (
	mappingsKey    = "eventSourceMappings"
	reportFailures = "ReportBatchItemFailures"
)

var mappingKeys = []string{
	"function", "BatchSize", "Enabled", "FilterCriteria", "FunctionResponseTypes", "MaximumBatchingWindowInSeconds", "ScalingConfig",
}

// permissiveSettings stay valid when any one member is set to a valid value, so members can be checked in isolation.
var permissiveSettings = mappingSettings{BatchSize: 1, MaximumBatchingWindowInSeconds: 1}

func (p *parser) parseMappings(list entry, q *queue) {
	lines := map[string]int{}
	for _, item := range p.items(list, q.label, "[{function: process-orders}]") {
		m := p.parseMapping(item, q)
		if m == nil {
			continue
		}
		if first, repeated := lines[m.function]; repeated {
			p.failf(m.line, "%s is already declared on line %d", m.label, first)
		}
		lines[m.function], m.declared = m.line, lines
		p.file.mappings = append(p.file.mappings, m)
	}
}

// parseMapping returns nil if the mapping has no valid function.
func (p *parser) parseMapping(item *yaml.Node, q *queue) *sourceMapping {
	m := &sourceMapping{queue: q.name, resource: resource{"event source mapping of " + q.name, item.Line, map[string]string{}}}
	before := len(p.problems)
	var members []entry
	for _, e := range p.entries(yamlfile.Resolve(item), m.label, "{function: process-orders}") {
		switch {
		case e.key == "function":
			m.function, _ = p.text(e, m.label)
		case slices.Contains(mappingKeys, e.key):
			members = append(members, e)
		default:
			p.unknownKey(e, m.label, mappingKeys)
		}
	}
	if len(p.problems) > before {
		return nil
	}
	if lambdaapi.CheckConfig(permissiveSettings.config(m.function), "") != nil {
		p.failf(m.line, "%s: function must be a name from the lambda setting, found %s", m.label, quote(m.function))
		return nil
	}
	m.label = "event source mapping " + q.name + " -> " + m.function

	together := mappingSettings{BatchSize: 1}
	for _, e := range members {
		alone, before := permissiveSettings, len(p.problems)
		if p.parseMappingMember(e, m.label, &alone); len(p.problems) > before {
			continue
		}
		m.attributes[e.key] = alone.attributes()[e.key]
		if err := lambdaapi.CheckConfig(alone.config(m.function), ""); err != nil {
			p.failf(e.line, "%s: invalid %s: %s", m.label, e.key, explainValue(m.attributes[e.key], err))
			continue
		}
		p.parseMappingMember(e, m.label, &together)
	}
	if err := lambdaapi.CheckConfig(together.config(m.function), q.name); err != nil && len(p.problems) == before {
		p.failf(m.line, "%s: %s", m.label, explain(err))
	}
	return m
}

func (p *parser) parseMappingMember(e entry, what string, s *mappingSettings) {
	within := what + ": " + e.key
	switch e.key {
	case "Enabled":
		s.Enabled = p.boolean(e, what)
	case "BatchSize":
		s.BatchSize, _ = p.integer(e, what)
	case "MaximumBatchingWindowInSeconds":
		s.MaximumBatchingWindowInSeconds, _ = p.integer(e, what)
	case "FunctionResponseTypes":
		for _, item := range p.items(e, what, "["+reportFailures+"]") {
			if yamlfile.Resolve(item).Value != reportFailures {
				p.failf(item.Line, "%s: expected %s, found %s", within, reportFailures, describe(yamlfile.Resolve(item)))
			}
			s.FunctionResponseTypes = []string{reportFailures}
		}
	case "ScalingConfig":
		if limit, ok := p.onlyKey(e.value, within, "{MaximumConcurrency: 10}", "MaximumConcurrency"); ok {
			if s.ScalingConfig.MaximumConcurrency, ok = p.integer(limit, within); ok && s.ScalingConfig.MaximumConcurrency == 0 {
				p.failf(limit.line, "%s: MaximumConcurrency cannot be 0; write ScalingConfig: {} for no limit, or Enabled: false", within)
			}
		}
	case "FilterCriteria":
		s.FilterCriteria.Filters = p.parseFilters(e, within)
	}
}

func (p *parser) parseFilters(criteria entry, what string) (filters []mappingFilter) {
	const example = "{Pattern: {body: {type: [order]}}}"
	list, ok := p.onlyKey(criteria.value, what, "{Filters: ["+example+"]}", "Filters")
	if !ok {
		return nil
	}
	for _, item := range p.items(list, what, "["+example+"]") {
		var f mappingFilter // a missing Pattern stays empty, which the API's validation rejects
		if pattern, ok := p.onlyKey(yamlfile.Resolve(item), what, example, "Pattern"); ok {
			f.Pattern, _ = p.document(pattern, what)
		}
		filters = append(filters, f)
	}
	return filters
}

// onlyKey reads a YAML mapping that has one optional key.
func (p *parser) onlyKey(node *yaml.Node, what, example, key string) (found entry, ok bool) {
	for _, e := range p.entries(node, what, example) {
		if e.key == key {
			found, ok = e, true
		} else {
			p.unknownKey(e, what, []string{key})
		}
	}
	return found, ok
}

func (p *parser) integer(e entry, what string) (int, bool) {
	text, ok := p.text(e, what)
	n, err := strconv.ParseInt(text, 10, 32)
	if ok && err != nil {
		p.failf(e.line, "%s: invalid %s %s: expected an integer", what, e.key, quote(text))
	}
	return int(n), err == nil
}
