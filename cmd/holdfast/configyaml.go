package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// parseConfig reads YAML, of which JSON is a part. Values keep the text that they
// have in the file, so that an account of leading zeros stays one. Only the first
// document counts; ignored says where there is more.
func parseConfig(data []byte) (entries []configEntry, ignored []string, err error) {
	if json.Valid(data) { // which may escape a slash, as the YAML library does not allow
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
	return entries, remainingPlaces(decoder), nil
}

// remainingPlaces names the keys of the documents that are left, up to their first mistake.
func remainingPlaces(decoder *yaml.Decoder) (places []string) {
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return places
		case err != nil:
			return append(places, err.Error())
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
	keyLines := map[string]int{} // without the keys that << merges in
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

// slips come with pasted text. The YAML library stumbles only over what follows from them.
var slips = []struct {
	form *regexp.Regexp
	what string
}{
	{regexp.MustCompile(`(?m)^[\w" -]*:?\x{a0}`), "a no-break space instead of a regular space"},
	{regexp.MustCompile(`(?m)^ *\t[ \t]*[\w-]`), "a tab in its indentation, where YAML allows only spaces"},
	{regexp.MustCompile(`(?m)^[ \t]*//`), "a comment that starts with // instead of #"},
	{regexp.MustCompile(`(?m)^[\w-]+: +\[[[:xdigit:]:]+\]:`), "an IPv6 address, which needs quotes"},
	{regexp.MustCompile("(?m)^```"), "a Markdown code fence"},
}

// syntaxError adds likely causes, and the line where the YAML library names none: for a
// character that it cannot read, and for a mistake in the first line.
func syntaxError(data []byte, err error) error {
	reasons := []string{strings.TrimPrefix(err.Error(), "yaml: ")}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data))
	lineAt := func(offset int) int { return 1 + strings.Count(text[:offset], "\n") }
	for _, slip := range slips {
		if at := slip.form.FindStringIndex(text); at != nil {
			reasons = append(reasons, fmt.Sprintf("line %d has %s", lineAt(at[0]), slip.what))
		}
	}
	reason := strings.Join(reasons, "; ")
	isUTF16 := bytes.HasPrefix(data, []byte{0xff, 0xfe}) || bytes.HasPrefix(data, []byte{0xfe, 0xff})
	if strings.HasPrefix(reason, "line ") {
		return errors.New(reason)
	}
	if isUTF16 {
		return fmt.Errorf("%s; save the file as UTF-8 to see the line number", reason)
	}
	if offset := strings.IndexFunc(text, isUnreadable); offset >= 0 {
		return fmt.Errorf("line %d: byte %#02x is not text: save the file as UTF-8", lineAt(offset), text[offset])
	}
	if rest, ok := strings.CutPrefix(reason, "unknown anchor '"); ok {
		anchor, _, _ := strings.Cut(rest, "'")
		return fmt.Errorf("line %d: %s", lineAt(max(strings.Index(text, "*"+anchor), 0)), reason)
	}
	return fmt.Errorf("line 1: %s", reason)
}

func isUnreadable(r rune) bool {
	return r == utf8.RuneError || unicode.IsControl(r) && r != '\n' && r != '\t'
}
