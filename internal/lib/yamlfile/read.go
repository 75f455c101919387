// Package yamlfile reads the YAML and JSON files that people write: the resources, identities and configuration files.
// It accepts the encodings that editors save, gives the line and the cause of a syntax error, and warns where valid YAML
// probably does not mean what its author meant. Warnings never quote the file, which can contain secrets.
package yamlfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// Problem is something that is wrong with one line of a file.
type Problem struct {
	Line    int    `json:"line"`
	Message string `json:"message"`
}

func (p Problem) String() string { return fmt.Sprintf("line %d: %s", p.Line, p.Message) }

// Document is one document of a file. Its aliases can be expanded safely.
type Document struct {
	Root     *yaml.Node
	Line     int // where the document starts
	Warnings []Problem

	text   source                // empty if the file is JSON
	source map[*yaml.Node]string // the text of each node, if the file is JSON
}

// Read parses a file that has at most one document with content. The root of an empty file is a null node.
func Read(data []byte) (*Document, *Problem) {
	documents, problem := ReadAll(data)
	found := &Document{Root: &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}}
	for _, d := range documents {
		switch {
		case IsNull(d.Root):
		case !IsNull(found.Root):
			return nil, &Problem{d.Line, "a second YAML document starts here; merge it into the first"}
		default:
			found = d
		}
	}
	if problem != nil {
		return nil, problem
	}
	return found, nil
}

// ReadAll returns the documents of a file, up to the first one that has a problem.
func ReadAll(data []byte) (documents []*Document, problem *Problem) {
	text := lineEnds.Replace(Text(data))
	if utf8.ValidString(text) && json.Valid([]byte(text)) {
		return []*Document{FromJSON(text)}, nil
	}
	nodes, err := decode(text)
	if err != nil {
		masked := maskPunctuation(text)
		if nodes, err = decode(masked); err != nil {
			problem = syntaxError(masked, err)
		}
		if masked != text {
			unmaskPunctuation(nodes)
		}
	}
	source := newSource(text)
	for _, node := range nodes {
		if alias := new(expansion).excessiveAlias(node); alias != nil {
			return documents, &Problem{alias.Line, "alias *" + alias.Value + " makes the file too large or too deeply nested; check what it refers to"}
		}
		root := node.Content[0]
		documents = append(documents, &Document{Root: root, Line: node.Line, Warnings: source.warnings(root, 0), text: source})
	}
	return documents, problem
}

// decode returns the document nodes of text, up to the first error.
func decode(text string) (documents []*yaml.Node, err error) {
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		document := new(yaml.Node)
		switch err := decoder.Decode(document); {
		case errors.Is(err, io.EOF):
			return documents, nil
		case err != nil:
			return documents, err
		}
		documents = append(documents, document)
	}
}

// IsFolded reports whether YAML has joined several lines into a value without quotes. Tools wrap long text that way, so it
// causes no warning.
func (d *Document) IsFolded(node *yaml.Node) bool {
	return d.text.runes != nil && d.text.spansLines(node)
}

// Explain adds the document's warnings to an error about its content, because they are the likely cause.
func (d *Document) Explain(err error) error {
	const shown = 3
	for _, warning := range d.Warnings[:min(len(d.Warnings), shown)] {
		err = fmt.Errorf("%w; %s", err, warning)
	}
	return err
}
