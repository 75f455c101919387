package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

const noticesPreface = `Holdfast contains the software below, unchanged. The source of each module is published
under its name: "go mod download NAME@VERSION" fetches it. Scripts are published on npm.
`

// dagreLicense covers the only embedded code that is not in a Go module.
const dagreLicense = "httpapi/console/static/third_party/dagre/LICENSE"

var noticeFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)(-\w+)?(\.md|\.txt)?$`)

// goPackage is a package in the output of `go list -json`.
type goPackage struct {
	Dir    string
	Root   string    // root directory of the package's module, or GOROOT
	Module *goModule // nil for standard library packages
}

type goModule struct {
	Path, Version string
	Main          bool
}

// notices returns THIRD_PARTY_NOTICES for the packages that are linked into the binary.
func (r *release) notices(ctx context.Context, system, architecture string) ([]byte, error) {
	list, err := r.run(ctx, goEnvironment(system, architecture), "go", "list", "-deps", "-json=Dir,Root,Module", mainPackage)
	if err != nil {
		return nil, err
	}
	var packages []goPackage
	for decoder := json.NewDecoder(strings.NewReader(list)); decoder.More(); {
		var p goPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		packages = append(packages, p)
	}
	text, err := collectNotices(packages)
	if err != nil {
		return nil, err
	}
	license, err := os.ReadFile(filepath.Join(packages[len(packages)-1].Root, dagreLicense)) // the last package is the main one
	return fmt.Appendf(text, "\n======== @dagrejs/dagre: LICENSE\n\n%s", license), err
}

func collectNotices(packages []goPackage) ([]byte, error) {
	modules := map[string]tree{}
	for _, p := range packages {
		name := "The Go standard library, " + runtime.Version()
		if p.Module != nil {
			if p.Module.Main {
				continue
			}
			name = p.Module.Path + "@" + p.Module.Version
		}
		if modules[name] == nil {
			modules[name] = tree{}
		}
		if err := p.readNotices(modules[name]); err != nil {
			return nil, err
		}
	}
	text := []byte(noticesPreface)
	for _, module := range slices.Sorted(maps.Keys(modules)) {
		files := modules[module]
		if len(files) == 0 {
			return nil, fmt.Errorf("%s has no license file", module)
		}
		for _, name := range files.names() {
			text = fmt.Appendf(text, "\n======== %s: %s\n\n%s", module, name, files[name].data)
		}
	}
	return text, nil
}

// readNotices adds to files the license files in the package's directory and in each parent up to the module root. Code
// that a module copied from elsewhere keeps its own license in its directory.
func (p goPackage) readNotices(files tree) error {
	dir, err := filepath.Rel(p.Root, p.Dir)
	if err != nil {
		return err
	}
	for ; ; dir = filepath.Dir(dir) {
		entries, err := os.ReadDir(filepath.Join(p.Root, dir))
		if err != nil {
			return err
		}
		found := map[string]string{}
		for _, entry := range entries {
			if !entry.IsDir() && noticeFile.MatchString(entry.Name()) {
				name := filepath.Join(dir, entry.Name())
				found[name] = filepath.Join(p.Root, name)
			}
		}
		if err := files.read(found); err != nil || dir == "." {
			return err
		}
	}
}
