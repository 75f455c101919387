//go:build linux

package install_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

// blocks holds the code blocks of docs/install.md, and the one of docs/development.md that builds the packages.
type blocks struct {
	source, build, archive                       string
	installDeb, removeDeb, installRPM, removeRPM string
	service, docker, publish                     string
}

// page returns the code blocks of docs/install.md. It fails the test if the page has a block that no test covers.
func page(t *testing.T) blocks {
	t.Helper()
	p := manual.Open(t, "../../../docs/install.md", "holdfast")
	take := func(words string) string { return native(p.Take(words)) }
	b := blocks{
		source: take("make run"), build: native(blockWith(t, "docs/development.md", "--check SHA256SUMS")), archive: take("holdfast serve"),
		installDeb: take("dpkg --install"), removeDeb: take("dpkg --purge"),
		installRPM: take("rpm --upgrade"), removeRPM: take("rpm --erase"),
		service: take("systemctl enable"), docker: take("docker run"), publish: take("skopeo copy"),
	}
	p.Take("holdfast man") // TestInstallPage of jepsen/manual runs these two, which need no package
	p.Take("--ready")
	return b
}

// quickStart runs the README's first AWS CLI example.
func (m *machine) quickStart() {
	m.t.Helper()
	m.provide("aws")
	testenv.Contains(m.t, m.run(blockWith(m.t, "README.md", "sqs receive-message")), `"Body": "world"`)
}

// blockWith returns the first shell block of a page that contains words.
func blockWith(t *testing.T, path, words string) string {
	t.Helper()
	for text := range strings.SplitSeq(read(t, tool.Checkout(t), path), "```") {
		if block, ok := strings.CutPrefix(text, "sh\n"); ok && strings.Contains(block, words) {
			return block
		}
	}
	t.Fatalf("%s has no block with %q", path, words)
	return ""
}
