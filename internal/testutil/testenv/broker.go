package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const brokerPackage = "holdfast.internal/cmd/holdfast"

// Broker returns the path of the broker binary under test: HOLDFAST_BIN, which make sets, or else a binary that it
// builds in dir. If go build flags such as -race are given, it always builds.
func Broker(dir string, flags ...string) (string, error) {
	if binary := os.Getenv("HOLDFAST_BIN"); binary != "" && len(flags) == 0 {
		return filepath.Abs(binary)
	}
	binary := filepath.Join(dir, "holdfast")
	build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-w", "-o", binary)
	build.Args = append(append(build.Args, flags...), brokerPackage)
	if output, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the broker: %w\n%s", err, output)
	}
	return binary, openSources()
}

// openSources makes go test discard its cached result when the broker's sources change. It has no
// effect in TestMain: the go command records only the files that a running test opens.
func openSources() error {
	const format = "{{with .Module}}{{if .Main}}{{$.Dir}}\n{{end}}{{end}}"
	dirs, err := exec.Command("go", "list", "-deps", "-f", format, brokerPackage).Output()
	if err != nil {
		return fmt.Errorf("list the broker's packages: %w", err)
	}
	for dir := range strings.FieldsFuncSeq(string(dirs), func(r rune) bool { return r == '\n' }) {
		if _, err := os.ReadDir(dir); err != nil {
			return fmt.Errorf("read the broker's sources: %w", err)
		}
	}
	return nil
}
