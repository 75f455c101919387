//go:build !race

package raftfsm_test

import (
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strconv"
	"testing"
)

var (
	// unicodeUsers matches the standard functions whose results depend on the toolchain's Unicode
	// tables. Package unicode15 replaces them.
	unicodeUsers = regexp.MustCompile(`^((unicode|regexp)\..*` +
		`|(strings|bytes)\.(EqualFold|To(Lower|Upper|Title)(Special)?|Title|TrimSpace|Fields|FieldsSeq)` +
		`|strconv\.((Append)?Quote(Rune)?(ToGraphic)?|IsPrint|IsGraphic))$`)

	// unicodeVerbs matches the fmt verbs whose output depends on whether a character is printable.
	unicodeVerbs = regexp.MustCompile(`%[-#\d.*]*q|%#[Uv]`)

	// errorFormatters return a Go error, whose text is never replicated.
	errorFormatters = []string{"fmt.Errorf", "malformed"}

	// outsideApply lists functions that apply never calls. They format human-readable text, or edit policies before
	// they are proposed.
	outsideApply = []string{"Error", "excerpt", "hasLabel", "quote"}
)

// Package raftfsm uses locks and cannot pass TestCoresArePure. It needs this check because apply parses its settings.
func TestMachineUsesNoUnicodeTables(t *testing.T) {
	in := &inspector{fset: sourceFiles, info: &types.Info{}}
	for _, f := range parseProduct(t, in.fset, ".") {
		in.inspectUnicode(f)
	}
	for _, problem := range in.problems {
		t.Error(problem)
	}
}

// inspectUnicode finds direct and indirect uses of the toolchain's Unicode tables.
func (in *inspector) inspectUnicode(f *ast.File) {
	packages := map[string]string{} // import paths, keyed by their names in this file
	for _, spec := range f.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value) // cannot fail, because the file was parsed
		name := path.Base(imported)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		packages[name] = imported
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return !slices.Contains(outsideApply, n.Name.Name)
		case *ast.CallExpr:
			name := types.ExprString(n.Fun)
			if name == "json.Unmarshal" && isStructPointer(in.info.TypeOf(n.Args[1])) {
				in.report(n, "decodes JSON into a struct, whose field names match in any case")
			}
			return !slices.Contains(errorFormatters, name)
		case *ast.SelectorExpr:
			if name := packages[types.ExprString(n.X)] + "." + n.Sel.Name; unicodeUsers.MatchString(name) {
				in.report(n, "uses %s, which depends on the Go version: use package unicode15", name)
			}
		case *ast.BasicLit:
			if verb := unicodeVerbs.FindString(n.Value); verb != "" {
				in.report(n, "formats with %s, which depends on the Go version: use %%+q", verb)
			}
		}
		return true
	})
}

func isStructPointer(t types.Type) bool {
	pointer, ok := t.(*types.Pointer)
	if ok {
		_, ok = pointer.Elem().Underlying().(*types.Struct)
	}
	return ok
}
