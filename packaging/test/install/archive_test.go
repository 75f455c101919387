//go:build linux

package install_test

import (
	"debug/buildinfo"
	"path/filepath"
	"runtime"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

// unpack extracts the release archive for an architecture and returns its directory.
func unpack(t *testing.T, architecture string) string {
	t.Helper()
	dir, name := t.TempDir(), "holdfast-1.2.3-linux-"+architecture
	equal(t, bash(t, dir, `tar -xzmf "$1"; ls`, filepath.Join(dist(t), name+".tar.gz")), name)
	return filepath.Join(dir, name)
}

func TestArchiveRuns(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.serve(page(t).archive)
	m.quickStart()
}

func TestArchiveHolds(t *testing.T) {
	t.Parallel()
	dir := unpack(t, runtime.GOARCH)
	bash(t, dir, `ls LICENSE README.md docs/install.md holdfast.{yaml,service} completions/{holdfast.bash,holdfast.fish,_holdfast} \
		man/man1/holdfast.1 man/man5/holdfast.yaml.5 prometheus/rules.yaml grafana/holdfast.json`)

	t.Run("notices of all modules", func(t *testing.T) {
		info, err := buildinfo.ReadFile(filepath.Join(dir, "holdfast"))
		testenv.Must(t, err)
		notices := read(t, dir, "THIRD_PARTY_NOTICES")
		testenv.Contains(t, notices, "Mozilla Public License", "The Go standard library, "+info.GoVersion)
		for _, module := range info.Deps {
			testenv.Contains(t, notices, module.Path+"@"+module.Version)
		}
	})
	t.Run("valid man pages", func(t *testing.T) {
		bash(t, dir, `"$1" -T lint -W warning man/*/*`, tool.Path(t, "mandoc"))
	})
	t.Run("comments that name flags and pages", func(t *testing.T) {
		bash(t, dir, `
			grep -o 'docs/[a-z-]*\.md' holdfast.yaml | xargs ls
			./holdfast serve --help-all > help
			for key in $(sed -En 's/^#([a-z-]+):.*/\1/p' holdfast.yaml); do grep -e "--$key[= ]" help; done`)
	})
}

func TestOtherArchitecture(t *testing.T) {
	testenv.RequireLong(t) // cross-compiling takes minutes
	t.Parallel()
	other := map[string]string{"amd64": "arm64", "arm64": "amd64"}[runtime.GOARCH]
	testenv.Contains(t, bash(t, unpack(t, other), `"$1" holdfast version`, tool.Path(t, "qemu-"+unameOf[other])), "holdfast 1.2.3\n")
	bash(t, dist(t), `ls "holdfast_1.2.3_$1.deb" "holdfast-1.2.3-1.$2.rpm" "holdfast-1.2.3-image-$1.tar"`, other, unameOf[other])
}

func TestChartAndComposeFileNameTheImage(t *testing.T) {
	t.Parallel()
	testenv.Contains(t, read(t, dist(t), "compose.yaml"), "holdfast:1.2.3")
	helm := tool.Path(t, "helm")
	testenv.Contains(t, bash(t, dist(t), `"$1" show chart holdfast-chart-1.2.3.tgz`, helm), "\nversion: 1.2.3\n")
	testenv.Contains(t, bash(t, dist(t), `"$1" template holdfast-chart-1.2.3.tgz --set replicas=1,insecure=true`, helm), "holdfast:1.2.3")
}
