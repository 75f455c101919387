//go:build linux

package containers

import (
	"os"
	"strings"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

// The two parts of docs/containers.md. Each has its own test.
const (
	composePart = iota
	kubernetesPart
)

// openPage opens one part of the page, in a directory that has the resources file that the page refers to.
func (h *host) openPage(part int) *manual.Page {
	page, err := os.ReadFile("../../../docs/containers.md")
	testenv.Must(h.t, err)
	parts := strings.SplitN(string(page), "\n## Kubernetes\n", 2)
	p := manual.Open(h.t, h.write("containers.md", parts[part]), h.binary)
	p.Shell("echo 'queues: {declared: {}}' > resources.yaml")
	return p
}
