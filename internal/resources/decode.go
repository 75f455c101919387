package resources

import (
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/internal/lib/yamlfile"
)

// decoder is implemented by field types that have their own syntax in the file.
type decoder interface {
	decode(p *parser, e entry, what string)
}

// decode reads a YAML value into a Go value whose fields are named like the members of an AWS API structure. Unlike the
// YAML library, it reports each mistake with its line and its path in the file.
func (p *parser) decode(e entry, what string, into reflect.Value) {
	if value, ok := reflect.TypeAssert[decoder](into.Addr()); ok {
		value.decode(p, e, what)
		return
	}
	switch into.Kind() {
	case reflect.Pointer:
		into.Set(reflect.New(into.Type().Elem()))
		p.decode(e, what, into.Elem())
	case reflect.Struct:
		what += ": " + e.key
		p.decodeMembers(p.entries(e.value, what, exampleOf(into.Type())), what, into.Addr().Interface())
	case reflect.Map:
		texts := map[string]string{}
		for _, item := range p.entries(e.value, what+": "+e.key, "{name: ...}") {
			texts[item.key], _ = p.text(item, what+": "+e.key)
		}
		into.Set(reflect.ValueOf(texts))
	case reflect.Slice:
		for _, item := range p.items(e, what, exampleOf(into.Type())) {
			into.Set(reflect.Append(into, reflect.Zero(into.Type().Elem())))
			p.decode(entry{e.key, item.Line, yamlfile.Resolve(item)}, what, into.Index(into.Len()-1))
		}
	case reflect.Int:
		n, _ := p.integer(e, what)
		into.SetInt(int64(n))
	case reflect.Float64:
		into.SetFloat(p.number(e, what))
	case reflect.Bool:
		into.SetBool(p.boolean(e, what))
	default:
		text, _ := p.text(e, what)
		into.SetString(text)
	}
}

// decodeMembers decodes members into the struct that into points to. It returns the members whose keys are listed in
// further, for the caller to handle.
func (p *parser) decodeMembers(members []entry, what string, into any, further ...string) map[string]entry {
	shape, left := reflect.ValueOf(into).Elem(), map[string]entry{}
	for _, e := range members {
		if field, ok := shape.Type().FieldByName(e.key); ok && field.IsExported() {
			p.decode(e, what, shape.FieldByIndex(field.Index))
		} else if slices.Contains(further, e.key) {
			left[e.key] = e
		} else {
			p.unknownKey(e, what, slices.Concat(further, fieldNames(shape.Type())))
		}
	}
	return left
}

func fieldNames(t reflect.Type) (names []string) {
	for _, field := range reflect.VisibleFields(t) {
		if field.IsExported() {
			names = append(names, field.Name)
		}
	}
	return names
}

func memberNames[Shape any]() []string { return fieldNames(reflect.TypeFor[Shape]()) }

// document is a JSON string in the API. The file may give it as a string or as nested YAML.
type document string

func (d *document) decode(p *parser, e entry, what string) {
	text, _ := p.document(e, what)
	*d = document(text)
}

// timestamp is a number of seconds since 1970 in the API, and a date with an optional time in the file.
type timestamp float64

// timestampLayouts lists the accepted time formats. A time without an offset is in UTC.
var timestampLayouts = []string{time.RFC3339, "2006-01-02 15:04:05Z07:00", "2006-01-02T15:04:05", time.DateTime, time.DateOnly}

func (t *timestamp) decode(p *parser, e entry, what string) {
	text, ok := p.text(e, what)
	for _, layout := range timestampLayouts {
		if parsed, err := time.Parse(layout, text); err == nil {
			*t = timestamp(parsed.Unix())
			return
		}
	}
	if ok {
		p.failf(e.line, "%s: invalid %s %s: expected a time such as 2030-01-31T09:00:00Z", what, e.key, quote(text))
	}
}

func (t timestamp) String() string { return time.Unix(int64(t), 0).UTC().Format(time.RFC3339) }

func exampleOf(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Slice:
		return "[" + exampleOf(t.Elem()) + "]"
	case reflect.Struct:
		return "{" + strings.Join(fieldNames(t)[:min(2, t.NumField())], ": ..., ") + ": ...}"
	}
	return "..."
}

func (p *parser) number(e entry, what string) float64 {
	text, ok := p.text(e, what)
	n, err := strconv.ParseFloat(text, 64)
	if ok && (err != nil || math.IsNaN(n) || math.IsInf(n, 0)) {
		p.failf(e.line, "%s: invalid %s %s: expected a number", what, e.key, quote(text))
	}
	return n
}

func (p *parser) boolean(e entry, what string) bool {
	text, ok := p.text(e, what)
	if ok && !strings.EqualFold(text, "true") && !strings.EqualFold(text, "false") {
		p.failf(e.line, "%s: invalid %s %s: expected true or false", what, e.key, quote(text))
	}
	return strings.EqualFold(text, "true")
}
