//go:build linux

package hosts_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// insecureMember starts member i with --insecure and without a root key, so that only the cluster's access setting
// protects its ports.
func insecureMember(t *testing.T, i int, dir string) node {
	t.Helper()
	name := fmt.Sprint("n", i)
	n := newNode(t, fault.Options{DataDir: filepath.Join(dir, name), Flags: []string{
		"--node", name, "--cluster", exposedMembers, "--insecure", "--insecure-peers", "--request-timeout", "2s",
		"--listen", fmt.Sprint("0.0.0.0:", i), "--admin", fmt.Sprint("0.0.0.0:1", i),
	}})
	testenv.Must(t, n.Launch(t.Context()))
	return n
}

// expectClosed checks that the API and the given admin paths reject requests without credentials.
func (n node) expectClosed(adminPaths ...string) {
	n.t.Helper()
	for _, path := range adminPaths {
		expectUnsigned(n.t, n.Admin()+path, http.StatusUnauthorized, http.StatusServiceUnavailable)
	}
	expectUnsigned(n.t, n.Endpoint()+"/?Action=ListQueues", http.StatusForbidden, http.StatusServiceUnavailable)
	expectUnsigned(n.t, n.Endpoint()+"/health/live", http.StatusOK)
}

func TestMemberIsClosedWhileItCatchesUpWithAnEnforcingCluster(t *testing.T) {
	if !isolated(t) {
		return
	}
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	t.Setenv("AWS_SECRET_ACCESS_KEY", exposedSecret)
	dir := t.TempDir()
	n3 := insecureMember(t, 3, dir)
	expectUnsigned(t, n3.Admin()+"/status", http.StatusOK) // /status is open, to explain why the cluster has not bootstrapped
	n1, n2 := exposedMember(t, 1, dir, "--insecure"), exposedMember(t, 2, dir, "--insecure")
	awaitReady(n1, n2, n3)
	succeeds := func(command ...string) {
		await(t, fmt.Sprint(command), func() bool {
			_, err := n1.Ask(t.Context(), command...)
			return err == nil
		})
	}
	succeeds("user", "add", "app")
	succeeds("settings", "set", "access", "enforce")
	await(t, "n1 to apply the switch", func() bool { // if n3 is the leader, the followers may not have applied it yet
		access, _ := n1.Ask(t.Context(), "settings", "get", "access")
		return strings.Contains(access, "enforce")
	})
	all := []string{"/status", "/metrics", "/debug/pprof/cmdline", "/queues?stale=true"}

	// A restarted member replays old log entries from when access was open.
	testenv.Must(t, n3.Kill())
	n3 = insecureMember(t, 3, dir)
	await(t, "n3", func() bool {
		n3.expectClosed(all...)
		return n3.Ready(t.Context())
	})

	// A member that has lost its data has no settings until it is replaced.
	testenv.Must(t, n3.Wipe())
	n3 = insecureMember(t, 3, dir)
	n3.expectClosed(all...)
	expectUnsigned(t, n3.Endpoint()+"/health/ready", http.StatusServiceUnavailable)
	succeeds("member", "replace", "n3=127.0.0.1:23")
	awaitReady(n3)
	n3.expectClosed(all...)

	// An isolated node cannot learn the access setting, and serves only the diagnostic routes.
	for _, n := range []node{n1, n2, n3} {
		testenv.Must(t, n.Kill())
	}
	n3 = insecureMember(t, 3, t.TempDir())
	n3.expectClosed("/debug/pprof/cmdline")
	expectUnsigned(t, n3.Admin()+"/status", http.StatusOK)
}
