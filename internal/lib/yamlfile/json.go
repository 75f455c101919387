package yamlfile

import (
	"encoding/json"
	"strings"

	"go.yaml.in/yaml/v3"
)

// FromJSON converts text, which must be valid JSON. The YAML library rejects some JSON, such as the escapes \/ and
// \ud83d\ude00.
func FromJSON(text string) *Document {
	r := jsonReader{text: text, decoder: json.NewDecoder(strings.NewReader(text)), line: 1, source: map[*yaml.Node]string{}}
	r.decoder.UseNumber()
	return &Document{Root: r.value(), Line: 1, source: r.source}
}

// Source returns the text of a node exactly as it is written, if the file is JSON.
func (d *Document) Source(node *yaml.Node) (text string, ok bool) {
	text, ok = d.source[node]
	return text, ok
}

type jsonReader struct {
	text         string
	decoder      *json.Decoder
	offset, line int // of the latest node
	source       map[*yaml.Node]string
}

func (r *jsonReader) value() *yaml.Node {
	start := len(r.text) - len(strings.TrimLeft(r.text[r.decoder.InputOffset():], " \t\r\n,:"))
	r.offset, r.line = start, r.line+strings.Count(r.text[r.offset:start], "\n")
	node := &yaml.Node{Kind: yaml.ScalarNode, Line: r.line}
	token, _ := r.decoder.Token() // the text is valid
	switch token := token.(type) {
	case json.Delim:
		node.Kind = yaml.SequenceNode
		if token == '{' {
			node.Kind = yaml.MappingNode
		}
		for r.decoder.More() {
			node.Content = append(node.Content, r.value())
		}
		_, _ = r.decoder.Token()
	case string:
		node.Style, node.Value = yaml.DoubleQuotedStyle, token
	default:
		node.Value = r.text[start:r.decoder.InputOffset()]
	}
	node.Tag = node.ShortTag()
	r.source[node] = r.text[start:r.decoder.InputOffset()]
	return node
}
