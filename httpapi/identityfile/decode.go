package identityfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/lib/yamlfile"
)

// lines maps the address of each account, user, key and policy document to its line in the file.
type lines map[any]int

func (l lines) ofPolicy(document json.RawMessage) int {
	if len(document) == 0 {
		return 0
	}
	return l[&document[0]]
}

// decoder fills a File by its JSON tags. Unlike encoding/json, it gives the line of every error, and rejects a repeated
// field, which could give one user the policies and keys of another. Text is read as it is written, so an account ID
// needs no quotes.
type decoder struct {
	document *yamlfile.Document
	lines    lines
	inTags   bool // tag values are prose, which tools may wrap
}

func decodeFile(document *yamlfile.Document) (*File, lines, error) {
	var f File
	d := decoder{document: document, lines: lines{}}
	if err := d.decode(yamlfile.Entry{Key: "the file", Line: document.Root.Line, Value: document.Root}, reflect.ValueOf(&f).Elem()); err != nil {
		return nil, nil, err
	}
	return &f, d.lines, nil
}

func (d decoder) decode(e yamlfile.Entry, into reflect.Value) error {
	switch kind := into.Kind(); {
	case into.Type() == reflect.TypeFor[json.RawMessage]():
		document, err := d.policy(e.Value)
		if err == nil {
			into.SetBytes(document)
			d.lines[&document[0]] = e.Line
		}
		return err
	case yamlfile.IsNull(e.Value) && e.Value.Value == "" && into.Type() == reflect.TypeFor[*bool]():
		return fmt.Errorf("line %d: %s: expected true or false", e.Line, e.Key)
	case yamlfile.IsNull(e.Value):
		return nil
	case d.document.IsFolded(e.Value) && !d.inTags:
		return foldError(e.Value)
	case kind == reflect.Pointer:
		into.Set(reflect.New(into.Type().Elem()))
		return d.decode(e, into.Elem())
	case kind == reflect.Slice:
		return d.decodeList(e, into)
	case kind != reflect.Struct && kind != reflect.Map:
		return decodeScalar(e, into)
	case e.Value.Kind != yaml.MappingNode:
		return fmt.Errorf("line %d: %s: expected a mapping of names to values", e.Line, e.Key)
	}
	entries, err := entriesOf(e.Value)
	switch {
	case err != nil:
		return err
	case into.Kind() == reflect.Map:
		return d.decodeMap(entries, into)
	}
	return d.decodeFields(entries, into)
}

func entriesOf(mapping *yaml.Node) ([]yamlfile.Entry, error) {
	entries, problems := yamlfile.Entries(mapping)
	if problems != nil {
		return nil, errors.New(problems[0].String())
	}
	return entries, nil
}

func (d decoder) decodeList(e yamlfile.Entry, into reflect.Value) error {
	if e.Value.Kind != yaml.SequenceNode {
		return fmt.Errorf("line %d: %s: expected a list", e.Line, e.Key)
	}
	into.Set(reflect.MakeSlice(into.Type(), len(e.Value.Content), len(e.Value.Content)))
	for i, item := range e.Value.Content {
		d.lines[into.Index(i).Addr().Interface()] = item.Line
		if err := d.decode(yamlfile.Entry{Key: "an item of " + e.Key, Line: item.Line, Value: yamlfile.Resolve(item)}, into.Index(i)); err != nil {
			return err
		}
	}
	return nil
}

func (d decoder) decodeMap(entries []yamlfile.Entry, into reflect.Value) error {
	into.Set(reflect.MakeMap(into.Type()))
	d.inTags = into.Type().Elem().Kind() == reflect.String
	for _, e := range entries {
		value := reflect.New(into.Type().Elem()).Elem()
		if err := d.decode(e, value); err != nil {
			return err
		}
		into.SetMapIndex(reflect.ValueOf(e.Key), value)
	}
	return nil
}

func (d decoder) decodeFields(entries []yamlfile.Entry, into reflect.Value) error {
	names, seen := make([]string, into.NumField()), make([]bool, into.NumField())
	for i := range names {
		names[i], _, _ = strings.Cut(into.Type().Field(i).Tag.Get("json"), ",")
	}
	for _, e := range entries {
		i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, e.Key) })
		switch {
		case i < 0:
			return fmt.Errorf("line %d: unknown field %+.40q; valid fields are %s", e.Line, firstWord(e.Key), strings.Join(names, ", "))
		case seen[i]:
			return fmt.Errorf("line %d: duplicate field %q", e.Line, names[i])
		}
		seen[i] = true
		if err := d.decode(e, into.Field(i)); err != nil {
			return err
		}
	}
	return nil
}

// firstWord shortens a mistyped key, whose rest may be a secret.
func firstWord(key string) string {
	if i := strings.IndexAny(key, " :="); i >= 0 {
		return key[:i+1] + "..."
	}
	return key
}

// decodeScalar does not quote the value in an error, because it may be a misplaced secret.
func decodeScalar(e yamlfile.Entry, into reflect.Value) error {
	switch text := e.Value.Value; {
	case e.Value.Kind != yaml.ScalarNode:
		return fmt.Errorf("line %d: %s: expected a single value; text in braces or brackets needs quotes", e.Line, e.Key)
	case yamlfile.HasCustomTag(e.Value):
		return tagError(e.Value)
	case into.Kind() == reflect.String:
		into.SetString(text)
	case into.Kind() == reflect.Int:
		n, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("line %d: %s: expected an integer", e.Line, e.Key)
		}
		into.SetInt(int64(n))
	case strings.EqualFold(text, "true"), strings.EqualFold(text, "false"):
		into.SetBool(strings.EqualFold(text, "true"))
	default:
		return fmt.Errorf("line %d: %s: expected true or false", e.Line, e.Key)
	}
	return nil
}

func tagError(node *yaml.Node) error {
	return fmt.Errorf("line %d: YAML tags are not supported; a value that starts with ! needs quotes", node.Line)
}

func foldError(node *yaml.Node) error {
	return fmt.Errorf("line %d: the value continues on the next line; check the dashes, colons and indentation, or put quotes around it", node.Line)
}
