package resources

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/lib/yamlfile"
)

// entry is one key of a YAML mapping.
type entry struct {
	key   string
	line  int
	value *yaml.Node // never an alias
}

// entries returns the entries of a mapping, with merge keys expanded. A null node counts as an empty mapping. example
// appears in the error message if the node is not a mapping.
func (p *parser) entries(node *yaml.Node, what, example string) []entry {
	if node.Kind != yaml.MappingNode {
		if !yamlfile.IsNull(node) {
			p.failf(node.Line, "%s: expected a mapping such as %s, found %s", what, example, describe(node))
		}
		return nil
	}
	if known, ok := p.mappings[node]; ok {
		return known
	}
	found, problems := yamlfile.Entries(node)
	for _, problem := range problems {
		p.failf(problem.Line, "%s: %s", what, problem.Message)
	}
	entries := make([]entry, len(found))
	for i, e := range found {
		entries[i] = entry{e.Key, e.Line, e.Value}
	}
	p.mappings[node] = entries
	return entries
}

// items returns the items of a sequence. A null value counts as an empty sequence.
func (p *parser) items(list entry, what, example string) []*yaml.Node {
	if list.value.Kind != yaml.SequenceNode && !yamlfile.IsNull(list.value) {
		p.failf(list.line, "%s: %s: expected a list such as %s, found %s", what, list.key, example, describe(list.value))
		return nil
	}
	return list.value.Content
}

func describe(node *yaml.Node) string {
	switch node.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	return quote(node.Value)
}

// text returns a scalar as it is written.
func (p *parser) text(e entry, what string) (text string, ok bool) {
	switch {
	case e.value.Kind != yaml.ScalarNode:
		p.failf(e.line, "%s: %s must be a single value, found %s", what, e.key, describe(e.value))
	case yamlfile.IsNull(e.value) && e.value.Value == "":
		p.failf(e.line, "%s: %s has no value", what, e.key)
	case yamlfile.HasCustomTag(e.value):
		p.failf(e.line, "%s: %s has the YAML tag %s, which is not supported; write the value itself", what, e.key, e.value.Tag)
	default:
		return e.value.Value, true
	}
	return "", false
}

// value returns the text of an attribute. A policy attribute may be nested YAML, which is converted to JSON.
func (p *parser) value(e entry, what string) (text string, ok bool) {
	if strings.HasSuffix(e.key, "Policy") {
		return p.document(e, what)
	}
	return p.text(e, what)
}

// document returns the JSON text of a value that the file gives as nested YAML or as a string.
func (p *parser) document(e entry, what string) (text string, ok bool) {
	if e.value.Kind == yaml.ScalarNode {
		return p.text(e, what)
	}
	// In an access policy, a number such as an account ID means the same as a string, and only a string is valid everywhere.
	w := jsonWriter{parser: p, what: what + ": " + e.key, template: e.key == "InputTemplate"}
	w.numbersAsStrings = e.key == "Policy" || e.key == "AssumeRolePolicyDocument"
	if e.key == "EventPattern" {
		w.pattern = e.value
	}
	before := len(p.problems)
	w.write(e.value)
	return w.out.String(), len(p.problems) == before
}

// jsonWriter converts YAML to JSON. It keeps the order of keys and the spelling of numbers and dates.
type jsonWriter struct {
	*parser
	what             string
	numbersAsStrings bool
	template         bool       // the document is an InputTemplate
	pattern          *yaml.Node // the root, if the document is an event pattern
	out              bytes.Buffer
}

func (w *jsonWriter) write(node *yaml.Node) {
	switch node.Kind {
	case yaml.MappingNode:
		w.out.WriteByte('{')
		for i, e := range w.entries(node, w.what, "{key: value}") {
			w.separate(i)
			w.writeString(e.key)
			w.out.WriteByte(':')
			if node == w.pattern {
				w.numbersAsStrings = e.key == "account" // account is a string in every event, so a number would never match
			}
			w.write(e.value)
		}
		w.out.WriteByte('}')
	case yaml.SequenceNode:
		w.out.WriteByte('[')
		for i, item := range node.Content {
			w.separate(i)
			w.write(yamlfile.Resolve(item))
		}
		w.out.WriteByte(']')
	default:
		w.writeScalar(node)
	}
}

func (w *jsonWriter) separate(index int) {
	if index > 0 {
		w.out.WriteByte(',')
	}
}

var placeholder = regexp.MustCompile(`^<[\w.-]+>$`)

func (w *jsonWriter) writeScalar(node *yaml.Node) {
	switch tag := node.ShortTag(); {
	case yamlfile.HasCustomTag(node):
		w.failf(node.Line, "%s has the YAML tag %s, which is not supported; write the value itself", w.what, tag)
	case tag == "!!null":
		w.out.WriteString("null")
	case tag == "!!bool":
		w.out.WriteString(strings.ToLower(node.Value))
	case (tag == "!!int" || tag == "!!float") && !w.numbersAsStrings && json.Valid([]byte(node.Value)):
		w.out.WriteString(node.Value)
	case w.template && node.Style == 0 && placeholder.MatchString(node.Value): // an unquoted placeholder stands for a value of any type
		w.out.WriteString(node.Value)
	default:
		w.writeString(node.Value)
	}
}

func (w *jsonWriter) writeString(text string) {
	encoder := json.NewEncoder(&w.out)
	encoder.SetEscapeHTML(false) // filter policies have the operators < and >
	_ = encoder.Encode(text)     // a string always encodes
	w.out.Truncate(w.out.Len() - len("\n"))
}
