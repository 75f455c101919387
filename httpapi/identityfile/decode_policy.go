package identityfile

import (
	"bytes"
	"encoding/json"
	"fmt"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/lib/yamlfile"
)

// policy returns the JSON of a policy document. That of a JSON file keeps its spelling, so that an export applies as no change.
func (d decoder) policy(node *yaml.Node) (json.RawMessage, error) {
	if text, ok := d.document.Source(node); ok {
		return json.RawMessage(text), nil
	}
	if node.Kind == yaml.ScalarNode && !yamlfile.IsNull(node) && !yamlfile.HasCustomTag(node) { // JSON that is pasted as a string
		if !json.Valid([]byte(node.Value)) {
			return nil, fmt.Errorf("line %d: a policy must be a mapping, or a string of valid JSON", node.Line)
		}
		return json.RawMessage(node.Value), nil
	}
	var out bytes.Buffer
	err := d.writeJSON(&out, node)
	return out.Bytes(), err
}

// writeJSON writes numbers and booleans as strings, which mean the same in a policy and are valid everywhere in it.
func (d decoder) writeJSON(out *bytes.Buffer, node *yaml.Node) error {
	switch {
	case yamlfile.HasCustomTag(node):
		return tagError(node)
	case yamlfile.IsNull(node): // an empty Condition would make its statement unconditional
		return fmt.Errorf("line %d: a value is missing in the policy; check the indentation of the next line", node.Line)
	case d.document.IsFolded(node): // a joined list would match nothing
		return foldError(node)
	case node.Kind == yaml.ScalarNode:
		writeString(out, node.Value)
	case node.Kind == yaml.SequenceNode:
		out.WriteByte('[')
		for i, item := range node.Content {
			separate(out, i)
			if err := d.writeJSON(out, yamlfile.Resolve(item)); err != nil {
				return err
			}
		}
		out.WriteByte(']')
	default:
		entries, err := entriesOf(node)
		if err != nil {
			return err
		}
		out.WriteByte('{')
		for i, e := range entries {
			separate(out, i)
			writeString(out, e.Key)
			out.WriteByte(':')
			if err := d.writeJSON(out, e.Value); err != nil {
				return err
			}
		}
		out.WriteByte('}')
	}
	return nil
}

func separate(out *bytes.Buffer, index int) {
	if index > 0 {
		out.WriteByte(',')
	}
}

func writeString(out *bytes.Buffer, text string) {
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) // a string always encodes
	out.Truncate(out.Len() - len("\n"))
}
