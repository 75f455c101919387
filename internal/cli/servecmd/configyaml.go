package servecmd

import (
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/lib/yamlfile"
)

// parse reads a config file in YAML or JSON. Values keep their literal text, so that an account ID keeps its leading
// zeros. Only the first YAML document is used.
func (f *ConfigFile) parse(data []byte) (err error) {
	f.entries, f.ignored = nil, nil
	documents, problem := yamlfile.ReadAll(data)
	if len(documents) == 0 {
		if problem != nil {
			return errors.New(problem.String())
		}
		return nil
	}
	f.document = *documents[0]
	for _, document := range documents[1:] {
		entries, err := configEntries(document.Root)
		if err != nil {
			f.ignored = append(f.ignored, err.Error())
		}
		for _, entry := range entries {
			f.ignored = append(f.ignored, fmt.Sprintf("line %d, key %s", entry.line, entry.key))
		}
	}
	if problem != nil {
		f.ignored = append(f.ignored, problem.String())
	}
	f.entries, err = configEntries(f.document.Root)
	return err
}

func configEntries(root *yaml.Node) (entries []configEntry, err error) {
	if root.Kind != yaml.MappingNode && !yamlfile.IsNull(root) {
		return nil, fmt.Errorf("line %d: expected NAME: VALUE, with a regular space after the colon", root.Line)
	}
	found, problems := yamlfile.Entries(root)
	if problems != nil {
		return nil, errors.New(problems[0].String())
	}
	for _, e := range found {
		text, err := nodeText(e.Value)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", e.Key, err)
		}
		entries = append(entries, configEntry{key: e.Key, text: text, line: e.Line})
	}
	return entries, nil
}

func nodeText(node *yaml.Node) (string, error) {
	switch node.Kind {
	case yaml.ScalarNode:
		return node.Value, nil
	case yaml.SequenceNode:
		var items []string
		for _, item := range node.Content {
			if item = yamlfile.Resolve(item); item.Kind != yaml.ScalarNode {
				return "", fmt.Errorf("line %d: list items must be plain values", item.Line)
			}
			items = append(items, item.Value)
		}
		return strings.Join(items, ","), nil
	default:
		return "", fmt.Errorf("line %d: expected a value or a list of values", node.Line)
	}
}
