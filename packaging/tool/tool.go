// Package tool gives tests access to the external tools that packaging/tools fetches.
package tool

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Path returns the path of an external tool, fetching it if necessary. If that fails, Path calls [Missing].
func Path(t testing.TB, program string) string {
	t.Helper()
	var complaints strings.Builder
	command := exec.CommandContext(t.Context(), filepath.Join(Checkout(t), "packaging", "tools"), program)
	command.Stderr = &complaints
	path, err := command.Output()
	if err != nil {
		Missing(t, "needs %s: %v\n%s", program, err, &complaints)
	}
	return strings.TrimSuffix(string(path), "\n")
}

// Missing skips a test that lacks a tool or a privilege. CI counts such a skip as a failure.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Skipf(format, args...)
}

// Checkout returns the repository root, the directory that contains go.mod.
func Checkout(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	t.Fatal("the working directory is outside the checkout")
	return ""
}
