// Command build implements `make packages`. Run from the repository root, it replaces dist/ with the archives, deb, rpm
// and image of each architecture, the Helm chart, and their checksums. See packaging/DESIGN.md for the design.
package main

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

const outputDir = "dist"

var (
	allSystems       = []string{"darwin", "linux"}
	allArchitectures = []string{"amd64", "arm64"}
	allFormats       = []string{"archive", "deb", "rpm", "image", "chart"}
)

// selection holds the systems, architectures and formats chosen by the flags.
type selection struct {
	archiveSystems, architectures, formats []string
}

// needs reports whether a selected format contains the binary for system.
func (s selection) needs(system string) bool {
	return slices.ContainsFunc(s.formats, func(format string) bool {
		if format == "archive" {
			return slices.Contains(s.archiveSystems, system)
		}
		return format != "chart" && system == "linux"
	})
}

// defaultFormats returns all formats, except deb and rpm on macOS, where packaging/tools cannot fetch their tools.
func defaultFormats() []string {
	if runtime.GOOS == "darwin" {
		return []string{"archive", "image", "chart"}
	}
	return allFormats
}

func main() {
	s := selection{allSystems, allArchitectures, defaultFormats()}
	listFlag(&s.archiveSystems, "os", "build archives only for", allSystems)
	listFlag(&s.architectures, "arch", "build only", allArchitectures)
	listFlag(&s.formats, "only", "build only", allFormats)
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "unexpected argument %q\n", flag.Arg(0))
		flag.Usage()
		os.Exit(2)
	}
	syscall.Umask(0o022) // dpkg-deb copies file modes from the disk
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := build(ctx, s, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "packages:", err)
		os.Exit(1)
	}
}

// listFlag defines a flag whose value is a comma-separated subset of choices.
func listFlag(list *[]string, name, usage string, choices []string) {
	all := strings.Join(choices, ",")
	flag.Func(name, usage+" this `list` out of "+all, func(value string) error {
		picked := strings.Split(strings.ReplaceAll(value, " ", ""), ",")
		slices.Sort(picked)
		for _, choice := range picked {
			if !slices.Contains(choices, choice) {
				return fmt.Errorf("%q is not one of %s", choice, all)
			}
		}
		*list = slices.Compact(picked)
		return nil
	})
}

// build builds the selected packages. It replaces dist/ only after all of them have been built.
func build(ctx context.Context, s selection, progress io.Writer) error {
	scratch, err := os.MkdirTemp("", "holdfast-packages-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // nothing depends on it
	r, err := newRelease(ctx, scratch, s, progress)
	if err != nil {
		return err
	}
	packers := map[string]func(context.Context, tree) error{
		"archive": r.packArchives, "deb": r.packDebs, "rpm": r.packRPMs, "image": r.packImages, "chart": r.packChart,
	}
	dist := tree{}
	for _, format := range s.formats {
		r.report("Packaging the %s.", format)
		if err := packers[format](ctx, dist); err != nil {
			return fmt.Errorf("%s: %w", format, err)
		}
		if err := context.Cause(ctx); err != nil {
			return err
		}
	}
	var sums []byte
	for _, name := range dist.names() {
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(dist[name].data), name)
	}
	dist["SHA256SUMS"] = regular(sums)
	if err := os.RemoveAll(outputDir); err != nil {
		return err
	}
	if err := dist.write(outputDir, r.time); err != nil {
		return err
	}
	r.report("Version %s is in %s/.", r.version, outputDir)
	return nil
}
