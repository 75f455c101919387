//go:build linux

package install_test

import (
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

// blocks holds the code blocks of docs/install.md.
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
		source: take("make run"), build: take("make packages"), archive: take("holdfast serve"),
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
	for text := range strings.SplitSeq(read(m.t, tool.Checkout(m.t), "README.md"), "```") {
		if _, block, _ := strings.Cut(text, "\n"); strings.Contains(block, "sqs receive-message") {
			testenv.Contains(m.t, m.run(block), `"Body": "world"`)
			return
		}
	}
	m.t.Fatal("README.md receives no message")
}
