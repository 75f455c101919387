package sns

import (
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestDottedKeysAllocateLessThanTheBody(t *testing.T) {
	policy, err := ParseFilterPolicy(`{"a":{"b":["x"]}}`, MessageBodyScope)
	if err != nil {
		t.Fatal(err)
	}
	dots := strings.Repeat(".", 1<<19)
	for name, members := range map[string]string{
		"only dots":      `"` + dots + dots + `":1`,
		"short names":    `"` + strings.Repeat("a.", 1<<19) + `":1`,
		"common prefix":  `"` + dots + `a":1,"` + dots + `b":1`,
		"nested objects": `"` + dots + `":{"` + dots + `":1}`,
	} {
		body := `{` + members + `,"a.b":"x"}`
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		matched := policy.Matches(NewPayload(nil, body))
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; !matched || allocated > uint64(len(body)) {
			t.Errorf("%s: matched %v and allocated %d bytes, want a match and at most %d", name, matched, allocated, len(body))
		}
	}
}

func TestPathsAreEqualExactlyIfTheirNamesAre(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	randomNames := func() []string {
		names := make([]string, 1+random.IntN(4))
		for i := range names {
			names[i] = []string{"", "a", "ab", "b"}[random.IntN(4)]
		}
		return names
	}
	for range 300 {
		tree := newPathTree(0)
		paths, namesOf := []int32{rootPath}, map[int32][]string{}
		for range 30 {
			from, added := paths[random.IntN(len(paths))], randomNames()
			path, names := tree.to(from, strings.Join(added, ".")), slices.Concat(namesOf[from], added)
			if earlier, ok := namesOf[path]; ok && !slices.Equal(earlier, names) {
				t.Fatalf("%q and %q are the same path", earlier, names)
			}
			paths, namesOf[path] = append(paths, path), names
		}
		for path, names := range namesOf {
			if found, ok := tree.find(names); !ok || found != path {
				t.Fatalf("%q: found %d, %v, want %d", names, found, ok, path)
			}
			other := randomNames()
			if found, ok := tree.find(other); ok && namesOf[found] != nil && !slices.Equal(namesOf[found], other) {
				t.Fatalf("%q: found %q", other, namesOf[found])
			}
		}
	}
}

func TestPathsInOneBucketStayBalanced(t *testing.T) {
	const count = 1 << 12
	for name, order := range map[string]func(i int) int{"ascending": func(i int) int { return i }, "descending": func(i int) int { return count - i }} {
		tree := newPathTree(0)
		for i := range count {
			tree.to(rootPath, strconv.Itoa(count*10+order(i)))
		}
		var height func(path int32) int
		height = func(path int32) int {
			if path == noPath {
				return 0
			}
			return 1 + max(height(tree.nodes[path].left), height(tree.nodes[path].right))
		}
		if got := height(tree.buckets[0]); got < 12 || got > 24 {
			t.Errorf("%s: got a height of %d, want 12 to 24", name, got)
		}
	}
}
