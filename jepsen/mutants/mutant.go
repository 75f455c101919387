package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/mail"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// mutant is a deliberate bug, read from a patch file.
type mutant struct {
	name, bug  string
	properties []string // a run must violate at least one of these to detect the mutant
	workloads  []string
	faults     []string // faults to inject; may be empty
	hunks      []hunk
}

// load reads the named mutants from dir, or all mutants if names is empty.
func load(dir string, names []string) ([]mutant, error) {
	if len(names) == 0 {
		files, err := os.ReadDir(dir)
		if err != nil {
			return nil, fmt.Errorf("list mutants: %w", err)
		}
		for _, f := range files {
			if name, ok := strings.CutSuffix(f.Name(), ".patch"); ok {
				names = append(names, name)
			}
		}
	}
	var mutants []mutant
	for _, name := range names {
		name = fmt.Sprintf("%02s", name)
		text, err := os.ReadFile(filepath.Join(dir, name+".patch"))
		if err != nil {
			return nil, fmt.Errorf("read mutant: %w", err)
		}
		m, err := parse(name, string(text))
		if err != nil {
			return nil, fmt.Errorf("read mutant %s: %w", name, err)
		}
		mutants = append(mutants, m)
	}
	return mutants, nil
}

// parse reads a patch file, which consists of email-style headers followed by a diff.
func parse(name, text string) (mutant, error) {
	message, err := mail.ReadMessage(strings.NewReader(strings.ReplaceAll(text, "\r\n", "\n")))
	if err != nil {
		return mutant{}, err
	}
	for _, field := range []string{"Bug", "Found-By", "Workloads"} {
		if message.Header.Get(field) == "" && (field != "Workloads" || message.Header.Get("Found-By") != "simulation") {
			return mutant{}, fmt.Errorf("its head lacks %s", field)
		}
	}
	list := func(field string) []string {
		return strings.Fields(strings.ReplaceAll(message.Header.Get(field), ",", " "))
	}
	diff, _ := io.ReadAll(message.Body) // reading from a string cannot fail
	hunks, err := parseDiff(string(diff))
	return mutant{name, message.Header.Get("Bug"), list("Found-By"), list("Workloads"), list("Faults"), hunks}, err
}

// build compiles holdfast from the working directory into dir, applying the hunks as an overlay.
func build(ctx context.Context, dir string, hunks []hunk) (binary string, _ error) {
	overlay, err := writeOverlay(dir, hunks)
	if err != nil {
		return "", fmt.Errorf("write overlay: %w", err)
	}
	binary = filepath.Join(dir, "holdfast")
	c := exec.CommandContext(ctx, "go", "build", "-trimpath", "-overlay", overlay,
		"-ldflags", "-s -w -X main.version=mutant", "-o", binary, "./cmd/holdfast")
	if output, err := c.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, output)
	}
	return binary, nil
}

// writeOverlay writes the patched sources to dir and returns the path of the file to pass to go build -overlay.
func writeOverlay(dir string, hunks []hunk) (string, error) {
	sources, err := apply(".", hunks)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	replace := map[string]string{}
	for path, text := range sources {
		changed := filepath.Join(dir, "source-"+strconv.Itoa(len(replace))) // not *.go, or ./... would match it
		if err := os.WriteFile(changed, []byte(text), 0o666); err != nil {
			return "", err
		}
		replace[path] = changed
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, text, 0o666)
}
