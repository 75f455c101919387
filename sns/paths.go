package sns

import (
	"math/bits"
	"strings"
)

// pathTree assigns a number to each path of JSON member names. A key with dots counts as several names, since AWS
// treats {"a.b": 1} and {"a": {"b": 1}} alike. It is a radix tree: a key adds at most two paths, however many dots it
// has.
//
// A hash table finds a node by its parent and its first name, in a third of the memory of a map. The hash has no seed,
// so each bucket is a balanced search tree (an AA tree), which adversarial names cannot make deep.
type pathTree struct {
	nodes   []pathNode // indexed by path number
	buckets []int32
}

// pathNode is a radix tree node. It holds the names that a path adds to its parent's path.
type pathNode struct {
	names              string // one or more member names, joined by dots
	parent             int32
	left, right, level int32
}

const (
	rootPath = 0 // the empty path
	noPath   = 0 // null link; 0 is free for this because no link leads to the root
)

// maxExpectedPaths bounds the nodes that are allocated in advance, because the objects of an array share their paths.
const maxExpectedPaths = 48

// newPathTree returns a tree sized for roughly the given number of keys.
func newPathTree(keys int) pathTree {
	return pathTree{make([]pathNode, 1, 1+min(keys, maxExpectedPaths)), make([]int32, 1<<bits.Len(uint(keys/4)))}
}

// to returns the number of the path that results from appending key to path, creating it if necessary.
func (t *pathTree) to(path int32, key string) int32 {
	for {
		link, added := t.child(path, key), int32(len(t.nodes))
		next := *link
		if next == noPath {
			t.nodes = append(t.nodes, pathNode{})
			t.add(added, path, key)
			return added
		}
		names := t.nodes[next].names
		n := commonNames(names, key)
		if n < len(names) { // the key ends or diverges within this node, so split the node
			*link = added
			t.nodes = append(t.nodes, t.nodes[next])
			t.nodes[added].names = names[:n]
			t.add(next, added, names[n+1:])
			next = added
		}
		if n == len(key) {
			return next
		}
		path, key = next, key[n+1:]
	}
}

// bucket returns the hash bucket for a parent path and the first name in names, using FNV-1a.
func (t *pathTree) bucket(parent int32, names string) *int32 {
	hash := (2166136261 ^ uint32(parent)) * 16777619
	for i := 0; i < len(names) && names[i] != '.'; i++ {
		hash = (hash ^ uint32(names[i])) * 16777619
	}
	return &t.buckets[(hash^hash>>16)&uint32(len(t.buckets)-1)]
}

// child returns the link to parent's child that starts with the first name in key. The link is noPath if none does.
func (t *pathTree) child(parent int32, key string) *int32 {
	link := t.bucket(parent, key)
	for *link != noPath {
		node := &t.nodes[*link]
		switch order := node.compare(parent, key); {
		case order > 0:
			link = &node.left
		case order < 0:
			link = &node.right
		default:
			return link
		}
	}
	return link
}

// add initializes the node of a path and inserts it into the hash table.
func (t *pathTree) add(path, parent int32, names string) {
	t.nodes[path] = pathNode{names: names, parent: parent, level: 1}
	bucket := t.bucket(parent, names)
	*bucket = t.insert(*bucket, path)
}

// insert adds a node to the tree of a bucket, and returns its new root.
func (t *pathTree) insert(root, added int32) int32 {
	if root == noPath {
		return added
	}
	node := &t.nodes[root]
	if node.compare(t.nodes[added].parent, t.nodes[added].names) > 0 {
		node.left = t.insert(node.left, added)
	} else {
		node.right = t.insert(node.right, added)
	}
	if left := &t.nodes[node.left]; left.level == node.level { // AA tree skew
		root, node.left, left.right = node.left, left.right, root
		node = left
	}
	if right := &t.nodes[node.right]; t.nodes[right.right].level == node.level { // AA tree split
		root, node.right, right.left = node.right, right.left, root
		right.level++
	}
	return root
}

// compare orders by parent and first name. It reads no further than the shorter of the two names.
func (node *pathNode) compare(parent int32, names string) int {
	if node.parent != parent {
		return int(node.parent - parent)
	}
	n := 0
	for n < len(node.names) && n < len(names) && node.names[n] == names[n] && names[n] != '.' {
		n++
	}
	return nameByte(node.names, n) - nameByte(names, n)
}

// nameByte returns names[i], or -1 if i is at the end of a name.
func nameByte(names string, i int) int {
	if i == len(names) || names[i] == '.' {
		return -1
	}
	return int(names[i])
}

// commonNames returns the length in bytes of the whole names that both a and b begin with.
// Their first names must be equal.
func commonNames(a, b string) int {
	n := commonPrefix(a, b)
	if nameByte(a, n) < 0 && nameByte(b, n) < 0 {
		return n
	}
	return strings.LastIndexByte(a[:n], '.')
}

// find looks up the path made of names, which must not contain dots. It finds every path that pathTree.to has returned.
func (t *pathTree) find(names []string) (path int32, ok bool) {
	path = rootPath
	rest, inNode := "", false
	for _, name := range names {
		if !inNode {
			if path = *t.child(path, name); path == noPath {
				return 0, false
			}
			rest = t.nodes[path].names
		}
		if rest, ok = strings.CutPrefix(rest, name); !ok {
			return 0, false
		}
		if rest, inNode = strings.CutPrefix(rest, "."); !inNode && rest != "" {
			return 0, false
		}
	}
	return path, !inNode
}
