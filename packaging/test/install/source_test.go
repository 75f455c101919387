//go:build linux

package install_test

import (
	"path/filepath"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestCloneRuns(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.environment = append(m.environment, "repository=file://"+repository())
	m.serve(page(t).source)
	testenv.Contains(t, m.run("holdfast/bin/holdfast version"), "holdfast 1.2.3\n")
	m.quickStart()
}

func TestSameBytesTwice(t *testing.T) {
	t.Parallel()
	first := dist(t)
	preparation := "umask 077; export TZ=Asia/Tokyo"
	if testenv.Long() {
		preparation += " GOCACHE=$PWD/empty-cache"
	}
	second := buildInClone(t, filepath.Join(t.TempDir(), "another földer"), preparation)
	equal(t, read(t, second, "SHA256SUMS"), read(t, first, "SHA256SUMS"))
	equal(t, bash(t, first, "cut -c 67- SHA256SUMS"), bash(t, first, `find * -type f ! -name SHA256SUMS | sort`))
}

func TestVersionsAscend(t *testing.T) {
	testenv.RequireAll(t)
	t.Parallel()
	tool.Path(t, "dpkg-deb")
	dir, script, previous := t.TempDir(), filepath.Join(tool.Checkout(t), "packaging", "version"), "0~"
	for _, step := range []struct{ commands, want string }{
		{"true", "0.0.0~unversioned"},
		{"git init; touch file; git add file; git commit -m first; git tag other", "0.0.1~git20250601.HASH"},
		{"git tag v1.2.9; touch untracked", "1.2.9"},
		{"git commit --allow-empty -m second", "1.2.10~git20250601.HASH"},
		{"echo change > file", "1.2.10~git20250601.HASH.dirty"},
		{"git commit -am third; git tag v1.2.10-rc1", "1.2.10~rc1"},
		{"git commit --allow-empty -m fourth", "1.2.10~rc1.git20250601.HASH"},
		{"git tag -m annotated v1.2.10", "1.2.10"},
	} {
		bash(t, dir, step.commands)
		equal(t, bash(t, dir, `TZ=Asia/Tokyo "$1" | sed -E 's/\.[0-9a-f]{7}/.HASH/'`, script), step.want)
		bash(t, dir, `dpkg --compare-versions "$1" lt "$2"`, previous, step.want)
		previous = step.want
	}
}
