//go:build !race

// This file is excluded under the race detector: type-checking the standard library from source is slow there, and
// these tests have no concurrency.

package raftfsm_test

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// pureImports lists what the state machines may import besides pure/. These packages behave identically on every
// replica. Per-process seeded hashes (hash/maphash), reflection and the toolchain's Unicode tables are excluded.
var pureImports = []string{
	"bytes", "cmp", "container/heap", "crypto/md5", "crypto/sha256", "encoding/base64",
	"encoding/binary", "encoding/hex", "errors", "fmt", "iter", "maps", "math",
	"math/bits", "slices", "sort", "strconv", "strings", "time", "unicode/utf8",
	"holdfast.internal/iam", "holdfast.internal/sns", "holdfast.internal/sqs", "holdfast.internal/internal/pure/unicode15",
	"holdfast.internal/internal/pure/arns", "holdfast.internal/internal/pure/binding", "holdfast.internal/internal/pure/standby", "holdfast.internal/internal/pure/typo", "holdfast.internal/internal/raftfsm/fsm", "holdfast.internal/internal/raftfsm/function", "holdfast.internal/policy",
	"holdfast.internal/internal/pure/metricdata", "holdfast.internal/internal/pure/rolespec", "holdfast.internal/internal/pure/semantics", "holdfast.internal/internal/pure/target",
	"holdfast.internal/internal/services/eventbridge/eventformat", "holdfast.internal/internal/services/eventbridge/eventrule", "holdfast.internal/internal/pure/jsonscan",
	"holdfast.internal/internal/pure/share", "holdfast.internal/internal/pure/sorted", "holdfast.internal/internal/services/eventbridge/timer", "holdfast.internal/internal/pure/usage",
}

// policyImports lists the extra imports allowed in package policy. TestParsersBehaveAsReleased covers the two parsers,
// and reflect only compares decoded JSON.
var policyImports = []string{"encoding/json", "net/netip", "reflect"}

// impure lists the functions of allowed packages that read or wait for the local clock.
var impure = []string{
	"time.Now", "time.Since", "time.Until", "time.After", "time.AfterFunc", "time.NewTimer",
	"time.NewTicker", "time.Sleep", "time.Tick", "time.Local",
}

// orderedWalks lists the functions that may consume a map iterator, because they sort its elements.
var orderedWalks = []string{"slices.Sorted", "slices.SortedFunc", "slices.SortedStableFunc"}

// TestCoresArePure keeps the state machines deterministic. It forbids I/O, clocks, randomness, goroutines, channels,
// locks, floating-point arithmetic, unordered map iteration and the toolchain's Unicode tables.
func TestCoresArePure(t *testing.T) {
	dirs := []string{"../sqs", "../sns", "../iam", "../internal/pure/rolespec", "../policy", "../internal/pure/arns", "../internal/pure/binding", "../internal/pure/standby", "../internal/pure/typo", "../internal/services/cloudwatch", "../internal/raftfsm/fsm", "../internal/raftfsm/function", "../internal/services/lambda", "../internal/services/logs", "../internal/raftfsm/loss", "../internal/pure/metricdata", "../internal/pure/semantics", "../internal/pure/unicode15"}
	dirs = append(dirs, "../internal/services/eventbridge/eventformat", "../internal/services/eventbridge/eventrule", "../internal/services/eventbridge/events", "../internal/pure/jsonscan", "../internal/services/eventbridge/scheduler", "../internal/pure/share", "../internal/pure/sorted", "../internal/pure/target", "../internal/services/eventbridge/timer", "../internal/pure/usage")
	err := filepath.WalkDir("../pure", func(path string, entry os.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			dirs = append(dirs, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range dirs {
		for _, problem := range impurities(t, dir) {
			t.Error(problem)
		}
	}
}

// TestPurityTestFindsIt checks that each construct forbidden by TestCoresArePure is detected.
func TestPurityTestFindsIt(t *testing.T) {
	plants := map[string]string{
		"import":     "import _ \"os\"",
		"go":         "func f() { go f() }",
		"channel":    "var c chan int",
		"clock":      "import \"time\"\n\nvar now = time.Now",
		"map":        "func f(m map[int]int) {\n\tfor range m {\n\t}\n}",
		"keys":       "import \"maps\"\n\nfunc f(m map[int]int) {\n\tfor range maps.Keys(m) {\n\t}\n}",
		"tag":        "type s struct {\n\tA int `json:\"a\"`\n}",
		"float":      "func f(a int) int { return int(float64(a) * 1.5) }",
		"float sum":  "func f(a float64) float64 {\n\ta += 1\n\treturn a\n}",
		"unicode":    "import \"unicode\"\n\nvar f = unicode.IsLetter",
		"regexp":     "import _ \"regexp\"",
		"fold":       "import \"strings\"\n\nvar f = strings.EqualFold",
		"renamed":    "import b \"bytes\"\n\nvar f = b.ToLower",
		"quote":      "import \"strconv\"\n\nvar f = strconv.Quote",
		"verb":       "import \"fmt\"\n\nvar s = fmt.Sprintf(\"%.9q\", \"a\")",
		"goroutines": "func f(c chan int) {\n\tselect {\n\tcase <-c:\n\t}\n}",
	}
	for name, source := range plants {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "planted.go"), []byte("package planted\n\n"+source+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if len(impurities(t, dir)) == 0 {
			t.Errorf("%s: nothing was found", name)
		}
	}
	clean := "import (\n\t\"maps\"\n\t\"slices\"\n)\n\nfunc f(m map[int]int) []int { return slices.Sorted(maps.Keys(m)) }"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "clean.go"), []byte("package clean\n\n"+clean+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if problems := impurities(t, dir); len(problems) > 0 {
		t.Errorf("sorted keys: got %q, want none", problems)
	}
}

// All packages share one importer, so that each dependency is type-checked once.
var (
	sourceFiles    = token.NewFileSet()
	sourceImporter = importer.ForCompiler(sourceFiles, "source", nil)
)

// inspector collects the purity violations in one package.
type inspector struct {
	fset     *token.FileSet
	info     *types.Info
	ordered  map[ast.Node]bool // arguments of orderedWalks
	imports  []string          // allowed import paths
	problems []string
}

// findGOROOT sets the standard library's location for the importer, because a test binary built with -trimpath does not
// know it.
func findGOROOT(t *testing.T) {
	t.Helper()
	if build.Default.GOROOT != "" {
		return
	}
	root, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	build.Default.GOROOT = strings.TrimSpace(string(root))
}

func impurities(t *testing.T, dir string) []string {
	t.Helper()
	findGOROOT(t)
	in := &inspector{
		fset:    sourceFiles,
		info:    &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}, Defs: map[*ast.Ident]types.Object{}},
		ordered: map[ast.Node]bool{},
		imports: pureImports,
	}
	if filepath.Base(dir) == "policy" {
		in.imports = slices.Concat(pureImports, policyImports)
	}
	files := parseProduct(t, in.fset, dir)
	conf := types.Config{Importer: sourceImporter}
	if _, err := conf.Check(dir, in.fset, files, in.info); err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		ast.Inspect(f, in.inspect)
		in.inspectUnicode(f)
	}
	return in.problems
}

func (in *inspector) report(n ast.Node, format string, args ...any) {
	in.problems = append(in.problems, in.fset.Position(n.Pos()).String()+": "+fmt.Sprintf(format, args...))
}

func (in *inspector) inspect(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ImportSpec:
		if path, err := strconv.Unquote(n.Path.Value); err != nil || !slices.Contains(in.imports, path) && !strings.HasPrefix(path, "holdfast.internal/pure/") {
			in.report(n, "imports %s", n.Path.Value)
		}
	case *ast.GoStmt, *ast.SelectStmt, *ast.SendStmt, *ast.ChanType:
		in.report(n, "uses concurrency (%T)", n)
	case *ast.SelectorExpr:
		if name := types.ExprString(n); slices.Contains(impure, name) {
			in.report(n, "uses %s", name)
		}
	case *ast.BinaryExpr:
		if isFloat(in.info.TypeOf(n)) {
			in.report(n, "calculates with floating-point numbers")
		}
	case *ast.AssignStmt:
		if n.Tok != token.ASSIGN && n.Tok != token.DEFINE && isFloat(in.info.TypeOf(n.Lhs[0])) {
			in.report(n, "calculates with floating-point numbers")
		}
	case *ast.CallExpr:
		in.inspectCall(n)
	case *ast.RangeStmt:
		if _, isMap := in.info.TypeOf(n.X).Underlying().(*types.Map); isMap {
			in.report(n, "ranges over a map: use slices.Sorted(maps.Keys(m))")
		}
	case *ast.Field:
		if n.Tag != nil {
			in.report(n, "has a struct tag: wire shapes belong to httpapi")
		}
	}
	return true
}

// inspectCall reports iterators from package maps whose results are not sorted.
func (in *inspector) inspectCall(n *ast.CallExpr) {
	name := types.ExprString(n.Fun)
	if slices.Contains(orderedWalks, name) {
		in.ordered[n.Args[0]] = true
	}
	walk := name == "maps.Keys" || name == "maps.Values" || name == "maps.All"
	if walk && !in.ordered[n] {
		in.report(n, "walks over a map: use slices.Sorted(maps.Keys(m))")
	}
}

// isFloat reports whether arithmetic on type t may round differently across platforms. Constants and comparisons are
// exact.
func isFloat(t types.Type) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsUntyped == 0 && basic.Info()&(types.IsFloat|types.IsComplex) != 0
}

func parseProduct(t *testing.T, fset *token.FileSet, dir string) []*ast.File {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	var files []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	return files
}
