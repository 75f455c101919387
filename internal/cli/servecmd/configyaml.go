package servecmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// parseConfig parses a config file in YAML or JSON. Values keep their literal text, so that an account ID keeps its
// leading zeros. Only the first YAML document is used; ignored lists the locations of any further content.
func parseConfig(data []byte) (entries []configEntry, ignored []string, err error) {
	if json.Valid(data) { // JSON allows the escape \/, which the YAML library rejects
		data = []byte(strings.NewReplacer(`\\`, `\\`, `\/`, `/`).Replace(string(data)))
	}
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	var document yaml.Node
	switch err := decoder.Decode(&document); {
	case errors.Is(err, io.EOF):
		return nil, nil, nil
	case err != nil:
		return nil, nil, syntaxError(data, err)
	}
	if entries, err = documentEntries(&document); err != nil {
		return nil, nil, err
	}
	return entries, remainingPlaces(data, decoder), nil
}

// remainingPlaces lists the lines and keys of the decoder's remaining YAML documents, up to the first error.
func remainingPlaces(data []byte, decoder *yaml.Decoder) (places []string) {
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return places
		case err != nil:
			return append(places, syntaxError(data, err).Error())
		}
		entries, err := documentEntries(&document)
		if err != nil {
			return append(places, err.Error())
		}
		for _, entry := range entries {
			places = append(places, fmt.Sprintf("line %d, key %s", entry.line, entry.key))
		}
	}
}

func documentEntries(document *yaml.Node) ([]configEntry, error) {
	root := document.Content[0]
	if root.Kind != yaml.MappingNode && root.Tag != "!!null" {
		return nil, fmt.Errorf("line %d: expected NAME: VALUE, with a regular space after the colon", root.Line)
	}
	var values map[string]yaml.Node
	if err := root.Decode(&values); err != nil {
		if mistakes, ok := errors.AsType[*yaml.TypeError](err); ok {
			return nil, errors.New(strings.Join(mistakes.Errors, "; "))
		}
		return nil, err
	}
	keyLines := map[string]int{} // line of each key, except for keys added by the YAML merge key <<
	for pair := range slices.Chunk(root.Content, 2) {
		keyLines[pair[0].Value] = pair[0].Line
	}
	var entries []configEntry
	for _, key := range slices.Sorted(maps.Keys(values)) {
		value := values[key]
		text, err := nodeText(&value)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", key, err)
		}
		entries = append(entries, configEntry{key: key, text: text, line: cmp.Or(keyLines[key], value.Line)})
	}
	return entries, nil
}

func nodeText(node *yaml.Node) (string, error) {
	switch node.Kind {
	case yaml.AliasNode:
		return nodeText(node.Alias)
	case yaml.ScalarNode:
		return node.Value, nil
	case yaml.SequenceNode:
		var items []string
		for _, item := range node.Content {
			if item.Kind != yaml.ScalarNode {
				return "", fmt.Errorf("line %d: list items must be plain values", item.Line)
			}
			items = append(items, item.Value)
		}
		return strings.Join(items, ","), nil
	default:
		return "", fmt.Errorf("line %d: expected a value or a list of values", node.Line)
	}
}
