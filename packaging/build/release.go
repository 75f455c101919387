package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"
)

const mainPackage = "./cmd/holdfast"

// release holds the inputs that all package formats share.
type release struct {
	selection
	scratch  string
	progress io.Writer

	version  string
	revision string
	time     time.Time // modification time of every packaged file
	license  license

	binaries    map[string][]binaryFile // by operating system
	completions map[string]file         // by shell
	manPages    tree
}

// binaryFile is the binary for one operating system and architecture.
type binaryFile struct {
	architecture string // the name used by Go, Debian and OCI, such as amd64
	binary       file
	notices      file
}

func newRelease(ctx context.Context, scratch string, s selection, progress io.Writer) (*release, error) {
	r := &release{selection: s, scratch: scratch, progress: progress, binaries: map[string][]binaryFile{}}
	err := r.identify(ctx)
	if err != nil {
		return nil, err
	}
	if r.license, err = readLicense("LICENSE"); err != nil {
		return nil, err
	}
	for _, system := range allSystems {
		if !s.needs(system) {
			continue
		}
		if err := r.addBinaries(ctx, system); err != nil {
			return nil, err
		}
	}
	return r, r.generateHelp(ctx)
}

func (r *release) addBinaries(ctx context.Context, system string) error {
	for _, architecture := range r.architectures {
		path, err := r.compile(ctx, system, architecture)
		if err != nil {
			return err
		}
		binary, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		notices, err := r.notices(ctx, system, architecture)
		if err != nil {
			return err
		}
		r.binaries[system] = append(r.binaries[system], binaryFile{architecture, executable(binary), regular(notices)})
	}
	return nil
}

// identify sets the release's version, revision and time from the current git commit.
func (r *release) identify(ctx context.Context) error {
	commit, err := r.run(ctx, nil, "git", "log", "-1", "--no-show-signature", "--format=%H %ct")
	if err != nil {
		return fmt.Errorf("packages are built from a git checkout: %w", err)
	}
	revision, committed, _ := strings.Cut(commit, " ")
	seconds, err := strconv.ParseInt(cmp.Or(os.Getenv("SOURCE_DATE_EPOCH"), committed), 10, 64)
	if err != nil {
		return fmt.Errorf("SOURCE_DATE_EPOCH: %w", err)
	}
	r.revision, r.time = revision, time.Unix(seconds, 0).UTC()
	r.version, err = r.run(ctx, nil, "packaging/version")
	return err
}

// tag returns the version for images and charts, which do not allow a tilde. Dots in the suffix become hyphens too,
// because a commit hash after a dot could be a number with a leading zero, which SemVer forbids.
func (r *release) tag() string {
	version, suffix, found := strings.Cut(r.version, "~")
	if !found {
		return version
	}
	return version + "-" + strings.NewReplacer(".", "-", "~", "-").Replace(suffix)
}

// goEnvironment returns the Go environment of `make build`, overriding the user's, so both share the build cache.
func goEnvironment(system, architecture string) []string {
	return []string{
		"CGO_ENABLED=0", "GOOS=" + system, "GOARCH=" + architecture, "GOAMD64=v1", "GOARM64=v8.0",
		"GOFLAGS=-trimpath -buildvcs=false", "GOWORK=off",
	}
}

// compile builds the binary for a platform, unless it is already built, and returns its path.
func (r *release) compile(ctx context.Context, system, architecture string) (string, error) {
	path := filepath.Join(r.scratch, system, architecture, "holdfast")
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	r.report("Compiling %s for %s/%s. The first time, that can take minutes.", r.version, system, architecture)
	_, err := r.run(ctx, goEnvironment(system, architecture),
		"go", "build", "-ldflags", "-s -w -X main.version="+r.version, "-o", path, mainPackage)
	return path, err
}

// generateHelp runs the holdfast binary to generate its shell completions and man pages.
func (r *release) generateHelp(ctx context.Context) error {
	holdfast, err := r.compile(ctx, runtime.GOOS, runtime.GOARCH)
	if err != nil {
		return err
	}
	r.completions, r.manPages = map[string]file{}, tree{}
	for _, shell := range []string{"bash", "fish", "zsh"} {
		script, err := r.run(ctx, nil, holdfast, "completion", shell)
		if err != nil {
			return err
		}
		r.completions[shell] = regular([]byte(script + "\n"))
	}
	dir := filepath.Join(r.scratch, "man")
	if _, err := r.run(ctx, nil, holdfast, "man", "--dir", dir); err != nil {
		return err
	}
	return r.manPages.read(map[string]string{".": dir})
}

// run runs a command and returns its standard output, without the final newline.
func (r *release) run(ctx context.Context, environment []string, name string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, name, args...)
	command.Env = append(os.Environ(), "TZ=UTC", "LC_ALL=C", fmt.Sprint("SOURCE_DATE_EPOCH=", r.time.Unix()))
	command.Env = append(command.Env, environment...)
	command.Stderr = r.progress
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", filepath.Base(name), cmp.Or(context.Cause(ctx), err))
	}
	return string(bytes.TrimSuffix(output, []byte("\n"))), nil
}

// tool returns the path of an external tool, fetching it if necessary.
func (r *release) tool(ctx context.Context, name string) (string, error) {
	path, err := r.run(ctx, nil, "packaging/tools", name)
	if err != nil {
		return "", fmt.Errorf("%s is not available; install it, or build with ARGS='-only archive,image,chart': %w", name, err)
	}
	return path, nil
}

func (r *release) report(format string, args ...any) {
	_, _ = fmt.Fprintf(r.progress, format+"\n", args...)
}

const docDir = "usr/share/doc/holdfast/"

// installedFiles returns the files that both the deb and the rpm install. The two formats differ only in the
// directories of the systemd unit and the zsh completions.
func (r *release) installedFiles(p binaryFile, unitDir, zshDir string) (tree, error) {
	files := tree{
		"usr/bin/holdfast": p.binary,

		"usr/share/bash-completion/completions/holdfast":    r.completions["bash"],
		"usr/share/fish/vendor_completions.d/holdfast.fish": r.completions["fish"],
		zshDir + "/_holdfast":                               r.completions["zsh"],
	}
	for name, page := range r.manPages {
		files["usr/share/man/"+name+".gz"] = regular(compress(page.data, gzip.BestCompression))
	}
	return files, files.read(map[string]string{
		"etc/holdfast/holdfast.yaml":              "packaging/holdfast.yaml",
		"usr/lib/sysusers.d/holdfast.conf":        "packaging/sysusers.conf",
		unitDir + "/holdfast.service":             "packaging/holdfast.service",
		docDir + "README.md":                      "README.md",
		docDir + "docs":                           "docs",
		docDir + "examples/prometheus/rules.yaml": "packaging/prometheus/rules.yaml",
		docDir + "examples/grafana/holdfast.json": "packaging/grafana/holdfast.json",
	})
}
