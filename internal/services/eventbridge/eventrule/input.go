package eventrule

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/pure/jsonscan"
	"holdfast.internal/internal/pure/target"
)

// Input builds the body that a target receives. It is immutable. A nil Input passes the whole event through.
type Input struct {
	kind         InputKind
	text         string
	variables    []string // variables that the template uses: JSON paths and predefined variable names
	paths        []string // JSON paths to read from each event
	placeholders []placeholder
	work         int // number of path segments and placeholders, used to compute the cost
	size         int
	since        uint32
}

// Since returns the state version from which all nodes can compile the input, or 0 if every release can.
func (in *Input) Since() uint32 {
	if in == nil {
		return 0
	}
	return in.since
}

// Size is an upper estimate of the memory of the Input and its InputConfig, in bytes. It is the same on every platform.
func (in *Input) Size() int {
	if in == nil {
		return 0
	}
	return in.size
}

// Rule holds the values of a rule's predefined template variables. Neither value needs JSON escaping.
type Rule struct{ ARN, Name string }

// Apply returns the target's input for an event. ingested is the event's ingestion time in Unix milliseconds.
func (in *Input) Apply(e *Event, rule Rule, ingested int64) (body string, steps int, failure *Failure) {
	if in == nil {
		return e.json, 0, nil
	}
	body, size, failure := in.build(e, rule, ingested)
	steps = in.work/valuesPerStep + size/bytesPerStep
	if len(in.paths) > 0 && e.StateVersion >= byteCostVersion {
		steps += len(e.json) / scannedBytesPerStep // charged even if the values were cached, so that replicas agree on the cost
	}
	return body, steps, failure
}

// build returns the target's input and the number of bytes to charge for it.
func (in *Input) build(e *Event, rule Rule, ingested int64) (body string, size int, failure *Failure) {
	e.lookUp(in.paths)
	switch in.kind {
	case Constant:
		return in.text, len(in.text), nil
	case Path:
		missing := "{}"
		if e.StateVersion < awsInputVersion {
			missing = "null"
		}
		if body = cmp.Or(e.values[in.text], missing); len(body) > target.MaxBodySize {
			return "", 0, ErrInputTooLarge
		}
		return body, len(body), nil
	}
	values := make([]string, len(in.variables))
	for i, variable := range in.variables {
		values[i] = cmp.Or(e.valueOf(variable, rule, ingested), `""`)
	}
	if size = in.measure(values); size > target.MaxBodySize {
		return "", 0, ErrInputTooLarge
	}
	body, failure = in.render(values, size)
	return body, size, failure
}

// valueOf returns the JSON of a variable, or "" if the event has no such value.
func (e *Event) valueOf(variable string, rule Rule, ingested int64) string {
	switch variable {
	case ruleARN:
		return `"` + rule.ARN + `"`
	case ruleName:
		return `"` + rule.Name + `"`
	case ingestionTime:
		return time.UnixMilli(ingested).UTC().Format(`"2006-01-02T15:04:05.000Z"`)
	case eventJSON:
		return e.json
	case eventSummary:
		return e.summarize()
	}
	return e.values[variable]
}

// summaryPaths are the paths that summarize reads.
var summaryPaths = []string{"$.id", "$.account", "$.detail-type", "$.time", "$.source", "$.region", "$.resources", "$.version"}

// summarize returns the event without its detail, using AWS's member names and order (source: AWS recording
// test_input_transformer_predefined_variables).
func (e *Event) summarize() string {
	if e.summary == "" || e.summaryVersion != e.StateVersion {
		at := func(path string) string { return cmp.Or(e.values[path], "null") }
		when := at("$.time")
		if t, err := time.Parse(`"2006-01-02T15:04:05Z"`, when); err == nil && e.StateVersion >= awsInputVersion {
			when = strconv.FormatInt(t.UnixMilli(), 10)
		}
		e.summaryVersion = e.StateVersion
		e.summary = `{"id":` + at("$.id") + `,"account":` + at("$.account") + `,"detailType":` + at("$.detail-type") +
			`,"time":` + when + `,"source":` + at("$.source") + `,"region":` + at("$.region") +
			`,"resources":` + at("$.resources") + `,"version":` + at("$.version") + `}`
	}
	return e.summary
}

// measure returns an upper bound on the rendered size without scanning the values. It overcounts by the quotes that are
// stripped from an object or array inserted into plain text.
func (in *Input) measure(values []string) int {
	size := len(in.text)
	for _, p := range in.placeholders {
		value := values[p.variable]
		size += len(value) - int(p.to-p.from)
		if p.context != asValue && value[0] == '"' {
			size -= len(`""`)
		}
	}
	return size
}

// render replaces the placeholders with values. Strings keep their escapes, so no value can break the output's syntax.
func (in *Input) render(values []string, size int) (string, *Failure) {
	out := make([]byte, 0, size)
	var end int32
	for _, p := range in.placeholders {
		out, end = append(out, in.text[end:p.from]...), p.to
		switch value := values[p.variable]; {
		case p.context == asValue:
			out = append(out, value...)
		case value[0] == '"':
			out = append(out, value[1:len(value)-1]...)
		case p.context == inString && strings.Contains(value, `"`):
			// Despite its documentation, AWS strips quotes only in a top-level string (source: AWS recording
			// test_input_transformer_nested_keys_replacement_not_valid).
			return "", ErrInvalidJSON
		default:
			out = jsonscan.AppendWithoutQuotes(out, value)
		}
	}
	return string(append(out, in.text[end:]...)), nil
}
