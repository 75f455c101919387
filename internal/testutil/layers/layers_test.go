package layers

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const module = "holdfast.internal/"

// layers lists the broker's layers from the top. A package imports only its own layer and lower ones.
// "x/..." is x and all below it, and the longest match decides.
var layers = [][]string{
	{"cmd/...", "internal/cli/..."},
	{"internal/services", "internal/resources/..."},
	{"httpapi", "httpapi/admin/...", "httpapi/console/...", "httpapi/history/..."},
	{"internal/services/..."},
	{"httpapi/...", "internal/httpapi/..."},
	{"cluster/...", "internal/cluster/..."},
	{"raftfsm/...", "internal/raftfsm/...", "wal/...", "export/...", "trouble/...", "internal/trouble/..."},
	{"policy/..."},
	{"sqs/...", "sns/...", "iam/..."},
	{"pure/...", "internal/pure/...", "internal/lib/...", "delivery/...", "sigv4/...", "failpoint/..."},
}

// Clients use the broker from outside. Of its code they import only internal/lib, and only its commands import them.
var clients = []string{"jepsen/...", "work/...", "holdfasttest/...", "packaging/..."}

// Test support may import any package, and only tests import it.
var testSupport = []string{"internal/testutil/...", "internal/cli/clitest"}

// match returns the length of the longest pattern that matches a package, or 0.
func match(patterns []string, pkg string) (length int) {
	for _, pattern := range patterns {
		if dir, tree := strings.CutSuffix(pattern, "/..."); pkg == dir && !tree {
			return len(pkg) + 1
		} else if tree && strings.HasPrefix(pkg+"/", dir+"/") {
			length = max(length, len(dir))
		}
	}
	return length
}

// layerOf returns an index into layers, or -1.
func layerOf(pkg string) int {
	found, longest := -1, 0
	for i, patterns := range layers {
		if length := match(patterns, pkg); length > longest {
			found, longest = i, length
		}
	}
	return found
}

func mayImport(from, to string) bool {
	switch {
	case match(testSupport, from) > 0 || match(testSupport, to) > 0:
		return match(testSupport, from) > 0
	case match(clients, from) > 0:
		return strings.HasPrefix(to, "internal/lib/") || strings.Split(from, "/")[0] == strings.Split(to, "/")[0]
	case match(clients, to) > 0:
		return layerOf(from) == 0
	}
	return layerOf(from) <= layerOf(to)
}

func TestImportsGoDown(t *testing.T) {
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, module+"...").Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list: got %d bytes and error %v", len(out), err)
	}
	for line := range strings.Lines(string(out)) {
		paths := strings.Fields(line)
		from := strings.TrimPrefix(paths[0], module)
		if layerOf(from) < 0 && match(slices.Concat(clients, testSupport), from) == 0 {
			t.Errorf("%s is in no layer", from)
		}
		for _, path := range paths[1:] {
			if to, own := strings.CutPrefix(path, module); own && !mayImport(from, to) {
				t.Errorf("%s must not import %s", from, to)
			}
		}
	}
}

func TestForbiddenImports(t *testing.T) {
	for _, pair := range []string{
		"sqs policy", "cluster/line internal/httpapi/awsapi", "httpapi/wire internal/services/sqs/sqsapi", "httpapi internal/services",
		"internal/services/sqs/sqsapi httpapi/admin", "jepsen/checker sqs", "work jepsen", "cluster jepsen", "internal/cli internal/testutil/testenv",
	} {
		if from, to, _ := strings.Cut(pair, " "); mayImport(from, to) {
			t.Errorf("%s may import %s", from, to)
		}
	}
}
