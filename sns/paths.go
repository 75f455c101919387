package sns

import (
	"slices"
	"strings"
)

// pathTree numbers paths of names. A key with dots is several names, since {"a.b": 1} and
// {"a": {"b": 1}} are the same to AWS. It is a radix tree: a key adds at most two paths,
// however many dots it has.
type pathTree struct {
	steps   map[step]int32 // by only the first name of the step
	origins []step         // of each path
}

// step leads from a path to a longer one.
type step struct {
	path  int32
	names string // joined by dots
}

// rootPath has no names.
const rootPath = 0

func newPathTree() pathTree { return newSizedPathTree(0) }

// newSizedPathTree returns a tree that takes so many paths without growing.
func newSizedPathTree(paths int) pathTree {
	return pathTree{steps: make(map[step]int32, paths), origins: make([]step, 1, 1+paths)}
}

// to returns the path that the key leads to, a new one if need be.
func (t *pathTree) to(path int32, key string) int32 {
	for {
		next, ok := t.steps[step{path, firstName(key)}]
		if !ok {
			return t.add(step{path, key})
		}
		names := t.origins[next].names
		n := commonNames(names, key)
		if n < len(names) { // the key ends or branches off within the step
			middle := t.add(step{path, names[:n]})
			t.link(step{middle, names[n+1:]}, next)
			next = middle
		}
		if n == len(key) {
			return next
		}
		path, key = next, key[n+1:]
	}
}

func (t *pathTree) add(origin step) int32 {
	path := int32(len(t.origins))
	t.origins = append(t.origins, step{})
	t.link(origin, path)
	return path
}

func (t *pathTree) link(origin step, path int32) {
	t.origins[path] = origin
	t.steps[step{origin.path, firstName(origin.names)}] = path
}

func firstName(names string) string {
	first, _, _ := strings.Cut(names, ".")
	return first
}

// commonNames returns the length in bytes of the whole names that both a and b begin with.
// Their first names must be equal.
func commonNames(a, b string) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	if (n == len(a) || a[n] == '.') && (n == len(b) || b[n] == '.') {
		return n
	}
	return strings.LastIndexByte(a[:n], '.')
}

// find returns the path of names without dots. It finds every path that to has returned.
func (t *pathTree) find(names []string) (path int32, ok bool) {
	path = rootPath
	rest, inStep := "", false
	for _, name := range names {
		if !inStep {
			if path, ok = t.steps[step{path, name}]; !ok {
				return 0, false
			}
			rest = t.origins[path].names
		}
		if rest, ok = strings.CutPrefix(rest, name); !ok {
			return 0, false
		}
		if rest, inStep = strings.CutPrefix(rest, "."); !inStep && rest != "" {
			return 0, false
		}
	}
	return path, !inStep
}

// names returns the names of a path other than rootPath.
func (t *pathTree) names(path int32) []string {
	var steps []string
	for ; path != rootPath; path = t.origins[path].path {
		steps = append(steps, t.origins[path].names)
	}
	slices.Reverse(steps)
	return strings.Split(strings.Join(steps, "."), ".")
}
