package yamlfile

import "go.yaml.in/yaml/v3"

// Limits on the expansion of YAML aliases, which could otherwise grow a file without bound.
const (
	maxExpansionBytes = 64 << 20
	maxExpansionDepth = 128
	nodeBytes         = 32 // counted for each node on top of its text
)

// expansion is the size of the aliases that have been expanded so far, in bytes.
type expansion int

// excessiveAlias returns the alias at which the expansion exceeds a limit, or nil.
func (e *expansion) excessiveAlias(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode && !e.add(node, 0) {
		return node
	}
	for _, child := range node.Content {
		if alias := e.excessiveAlias(child); alias != nil {
			return alias
		}
	}
	return nil
}

// add counts a node and all that it contains, and reports whether the limits still hold.
func (e *expansion) add(node *yaml.Node, depth int) bool {
	node = Resolve(node)
	*e += expansion(nodeBytes + len(node.Value))
	if *e > maxExpansionBytes || depth > maxExpansionDepth {
		return false
	}
	for _, child := range node.Content {
		if !e.add(child, depth+1) {
			return false
		}
	}
	return true
}
