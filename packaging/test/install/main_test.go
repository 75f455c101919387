//go:build linux

package install_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

var (
	// shared is the directory for the Git repository and the packages that all tests use.
	shared string

	unameOf = map[string]string{"amd64": "x86_64", "arm64": "aarch64"}

	// native rewrites amd64 package names for this machine's architecture.
	native = strings.NewReplacer("amd64", runtime.GOARCH, "x86_64", unameOf[runtime.GOARCH]).Replace
)

func TestMain(m *testing.M) {
	var err error
	if shared, err = os.MkdirTemp("", "holdfast-install-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(shared)
	m.Run()
}

// gitEnvironment ignores the user's Git configuration and fixes the commit time.
var gitEnvironment = []string{
	"GIT_CONFIG_GLOBAL=/dev/null", "GIT_AUTHOR_NAME=test", "GIT_COMMITTER_NAME=test", "EMAIL=test@example.org",
	"GIT_COMMITTER_DATE=2025-06-01T23:30:00Z",
}

// bash runs a script directly on the host, which the script must not modify, and returns its combined output.
func bash(t *testing.T, dir, script string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), "bash", append([]string{"-euo", "pipefail", "-c", script, "bash"}, args...)...)
	command.Dir = dir
	command.Env = append(append(command.Environ(), "MAKEFLAGS=", "LC_ALL=C.UTF-8"), gitEnvironment...)
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%v:\n%s\n%s", err, script, output)
	}
	return string(output)
}

var built struct {
	once sync.Once
	dist string
}

// dist returns the directory of packages built from the working tree as version 1.2.3.
func dist(t *testing.T) string {
	t.Helper()
	testenv.RequireAll(t)
	tool.Path(t, "dpkg-deb")
	tool.Path(t, "rpmbuild")
	built.once.Do(func() {
		bash(t, tool.Checkout(t), `
			mkdir -p .tools
			git init --quiet --bare "$1"
			export GIT_DIR=$1 GIT_WORK_TREE=$PWD
			git config core.compression 0
			git add --all -- . ':!*/testdata/*' ':!*_test.go'
			git commit --quiet --message release
			git tag v1.2.3`, repository())
		built.dist = buildInClone(t, filepath.Join(shared, "clone"), "")
	})
	if built.dist == "" {
		t.Fatal("the packages were not built")
	}
	return built.dist
}

func repository() string { return filepath.Join(shared, "holdfast.git") }

// buildInClone runs the preparation commands, then builds the packages in a fresh clone by following the manual.
func buildInClone(t *testing.T, dir, preparation string) string {
	t.Helper()
	bash(t, shared, preparation+`
		git clone --quiet "$1" "$2"
		cd "$2"
		ln -s "$3/.tools" .tools
		export ARGS="-arch $4 -os $5"
		`+page(t).build, repository(), dir, tool.Checkout(t), strings.Join(architectures(), ","),
		testenv.Size(t, "linux", "linux", "darwin,linux"))
	return filepath.Join(dir, "dist")
}

func architectures() []string {
	if testenv.Long() {
		return []string{"amd64", "arm64"}
	}
	return []string{runtime.GOARCH}
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	testenv.Must(t, err)
	return string(data)
}

// equal compares two strings, ignoring leading and trailing white space.
func equal(t *testing.T, got, want string) {
	t.Helper()
	if strings.TrimSpace(got) != strings.TrimSpace(want) {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
