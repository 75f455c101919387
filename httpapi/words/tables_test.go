package words

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestTables checks the message tables against the source code: every error reason has a message text, and every call
// that uses a reason passes as many arguments as that text has placeholders.
func TestTables(t *testing.T) {
	shown := map[string]int{} // placeholder count, keyed by the name of the Reason constant
	for reason, text := range sqsTexts {
		shown["sqs.Reason"+string(reason)] = countArgs(t, text, "handle")
	}
	for reason, text := range snsTexts {
		shown["sns.Reason"+string(reason)] = countArgs(t, text, "attributes", "document", "position")
	}
	for reason, text := range iamTexts {
		shown["iam.Reason"+string(reason)] = countArgs(t, text)
	}
	for reason, v := range sqsVariants {
		if got, want := countArgs(t, v.text, "handle"), shown["sqs.Reason"+string(reason)]; got != want {
			t.Errorf("variant of %s: got %d arguments, want %d", reason, got, want)
		}
	}
	given := refusalsInSource(t)
	for name, counts := range given {
		want, ok := shown[name]
		if !ok {
			t.Errorf("%s has no words, or its value is not its name", name)
		} else if slices.ContainsFunc(counts, func(n int) bool { return n != want }) {
			t.Errorf("%s: got %v arguments, its words show %d", name, counts, want)
		}
	}
	for name := range shown {
		if len(given[name]) == 0 {
			t.Errorf("%s has words, and nothing refuses with it", name)
		}
	}
}

var braces = regexp.MustCompile(`\{[^}]*\}?`)

// countArgs returns the number of numbered placeholders in text. The only other placeholders allowed are those in
// names.
func countArgs(t *testing.T, text string, names ...string) int {
	t.Helper()
	n := 0
	for ; strings.Contains(text, "{"+strconv.Itoa(n)+"}"); n++ {
		names = append(names, strconv.Itoa(n))
	}
	for _, found := range braces.FindAllString(text, -1) {
		if !slices.Contains(names, strings.Trim(found, "{}")) {
			t.Errorf("%q: %s stands for nothing, or an argument before it is left out", text, found)
		}
	}
	return n
}

// addedArgs maps JSON scanner methods to the number of error arguments that they add themselves.
var addedArgs = map[string]int{"unexpected": 2, "inNumber": 2}

// refusalsInSource returns, for each error reason, the number of arguments that each call site passes with it.
func refusalsInSource(t *testing.T) map[string][]int {
	t.Helper()
	given := map[string][]int{}
	for _, file := range parseSource(t) {
		note := func(e ast.Expr, counts ...int) {
			owner, name := qualified(file, e)
			if owner == "jsonscan" { // package sns re-exports jsonscan's reasons
				owner = "sns"
			}
			if (owner == "sqs" || owner == "sns" || owner == "iam") && strings.HasPrefix(name, "Reason") && name != "Reason" {
				given[owner+"."+name] = append(given[owner+"."+name], counts...)
			}
		}
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.ValueSpec:
				note(n.Names[0])
			case *ast.KeyValueExpr:
				note(n.Value, 0)
			case *ast.CallExpr:
				_, function := qualified(file, n.Fun)
				for i, arg := range n.Args {
					note(arg, len(n.Args)-i-1+addedArgs[function])
				}
			}
		}
	}
	return given
}

// qualified splits an identifier into its qualifier and name. An unqualified identifier belongs to the file's package.
func qualified(file *ast.File, e ast.Expr) (owner, name string) {
	switch e := e.(type) {
	case *ast.Ident:
		return file.Name.Name, e.Name
	case *ast.SelectorExpr:
		_, owner = qualified(file, e.X)
		return owner, e.Sel.Name
	}
	return "", ""
}

// parseSource reads the top-level packages of the module, the AWS APIs and the JSON scanner, without their tests.
func parseSource(t *testing.T) (files []*ast.File) {
	t.Helper()
	var paths []string
	for _, pattern := range []string{
		"*/*.go", "httpapi/draft/*.go", "internal/httpapi/*api/*.go", "internal/services/*/*api/*.go", "internal/pure/jsonscan/scanner.go",
		"internal/services/sqs/sqsdraft/*.go",
	} {
		matches, err := filepath.Glob("../../" + pattern)
		if err != nil || len(matches) == 0 {
			t.Fatalf("%s: got no file, and error %v", pattern, err)
		}
		paths = append(paths, matches...)
	}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	return files
}
