package yamlfile

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Resolve returns the node that an alias refers to, or any other node itself.
func Resolve(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}

// IsNull reports whether a node is null or has no value.
func IsNull(node *yaml.Node) bool { return node.ShortTag() == "!!null" }

// HasCustomTag reports whether a node has a tag that YAML does not define, such as CloudFormation's !Ref.
func HasCustomTag(node *yaml.Node) bool {
	return strings.HasPrefix(node.Tag, "!") && !strings.HasPrefix(node.Tag, "!!")
}

// Entry is one key of a mapping. The key is its text in the file, so 007 and true are names like any other.
type Entry struct {
	Key   string
	Line  int
	Value *yaml.Node // never an alias
}

// Entries returns the entries of a mapping in the order of the file, followed by those that its merge keys add.
// It leaves out the entries that have problems.
func Entries(mapping *yaml.Node) (entries []Entry, problems []Problem) {
	var merged []Entry
	lines := map[string]int{}
	for pair := range slices.Chunk(mapping.Content, 2) {
		key, value, line := Resolve(pair[0]), Resolve(pair[1]), pair[0].Line
		switch first, repeated := lines[key.Value]; {
		case key.Kind != yaml.ScalarNode:
			problems = append(problems, Problem{line, "expected a name as the key, found a mapping or a list; text in braces or brackets needs quotes"})
		case key.ShortTag() == "!!merge":
			more, moreProblems := merge(value)
			merged, problems = append(merged, more...), append(problems, moreProblems...)
		case repeated:
			problems = append(problems, Problem{line, fmt.Sprintf("%q is already defined on line %d", key.Value, first)})
		default:
			lines[key.Value] = line
			entries = append(entries, Entry{key.Value, line, value})
		}
	}
	for _, e := range merged {
		if _, overridden := lines[e.Key]; !overridden {
			lines[e.Key] = e.Line
			entries = append(entries, e)
		}
	}
	return entries, problems
}

// merge lists what a << key refers to: one mapping, or a list of mappings.
func merge(node *yaml.Node) (entries []Entry, problems []Problem) {
	items := []*yaml.Node{node}
	if node.Kind == yaml.SequenceNode {
		items = node.Content
	}
	for _, item := range items {
		if item = Resolve(item); item.Kind == yaml.MappingNode {
			more, moreProblems := Entries(item)
			entries, problems = append(entries, more...), append(problems, moreProblems...)
		} else if !IsNull(item) {
			problems = append(problems, Problem{item.Line, "expected a mapping after <<, as in <<: *defaults"})
		}
	}
	return entries, problems
}
