//go:build linux

package hosts_test

import (
	"archive/zip"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

const exposedMembers = "n1=127.0.0.1:21,n2=127.0.0.1:22,n3=127.0.0.1:23"

// exposedMember starts member i (counted from 1) with a root key, with both ports listening on all addresses.
func exposedMember(t *testing.T, i int, directories string, flags ...string) node {
	t.Helper()
	name, secret := fmt.Sprint("n", i), filepath.Join(t.TempDir(), "root.secret")
	testenv.Must(t, os.WriteFile(secret, []byte(exposedSecret), 0o600))
	n := newNode(t, fault.Options{DataDir: filepath.Join(directories, name), Flags: append([]string{
		"--node", name, "--cluster", exposedMembers, "--insecure-peers", "--listen", fmt.Sprint("0.0.0.0:", i), "--admin", fmt.Sprint("0.0.0.0:1", i),
		"--root-access-key", "root", "--root-secret-key-file", secret,
	}, flags...)})
	testenv.Must(t, n.Launch(t.Context()))
	return n
}

const exposedSecret = "the-secret-of-the-root"

// expectUnsigned sends a request without credentials and returns its status, which must be one of statuses.
func expectUnsigned(t *testing.T, url string, statuses ...int) int {
	t.Helper()
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Get(url)
	testenv.Must(t, err)
	defer response.Body.Close()
	if !slices.Contains(statuses, response.StatusCode) {
		t.Fatalf("%s: got %s, want one of %v", url, response.Status, statuses)
	}
	return response.StatusCode
}

// awaitRefusal repeats an unsigned request while the node returns 503, until it returns 403.
func (n node) awaitRefusal() {
	n.t.Helper()
	await(n.t, "a refusal", func() bool { return expectUnsigned(n.t, n.Endpoint()+"/?Action=ListQueues", 403, 503) == 403 })
}

func TestNewClusterOnNetworkIsNeverOpen(t *testing.T) {
	if !isolated(t) {
		return
	}
	directories := t.TempDir()
	first := exposedMember(t, 1, directories, "--request-timeout", "1s")
	expectUnsigned(t, first.Endpoint()+"/?Action=ListQueues", 503)
	expectUnsigned(t, first.Admin()+"/debug/pprof/cmdline", 401)
	for _, n := range []node{first, exposedMember(t, 2, directories), exposedMember(t, 3, directories)} {
		n.awaitRefusal()
		expectUnsigned(t, n.Admin()+"/settings", 401)
	}
}

// A cluster upgraded from a release without authentication needs --insecure until access is switched to enforce.
func TestInsecureClusterUpgraded(t *testing.T) {
	if !isolated(t) {
		return
	}
	archive, err := zip.OpenReader("../testdata/releases/c823ed7/nodes-3.zip")
	testenv.Must(t, err)
	defer archive.Close()
	directories := t.TempDir()
	testenv.Must(t, os.CopyFS(directories, archive))
	first, second := exposedMember(t, 1, directories, "--insecure", "--request-timeout", "1m"), exposedMember(t, 2, directories, "--insecure")

	third := exposedMember(t, 3, directories)
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	if code, err := third.Wait(ctx); code != 2 || !strings.Contains(third.Output(), "authentication is disabled") {
		t.Fatalf("without --insecure: got exit code %d, %v, want 2", code, err)
	}
	third = exposedMember(t, 3, directories, "--insecure")
	awaitReady(first, second, third)
	sendOne(t, first.Endpoint())
	expectUnsigned(t, first.Admin()+"/metrics", 200)
	succeeds := func(command ...string) {
		await(t, fmt.Sprint(command), func() bool {
			_, err := first.Ask(t.Context(), command...)
			return err == nil
		})
	}
	succeeds("status")
	succeeds("queue", "list")

	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	t.Setenv("AWS_SECRET_ACCESS_KEY", exposedSecret)
	succeeds("settings", "set", "access", "enforce")
	for _, n := range []node{third, second, first} {
		n.awaitRefusal()
	}

	testenv.Must(t, third.Kill()) // its snapshot still has access set to open
	third = exposedMember(t, 3, directories)
	third.awaitRefusal()
	await(t, "that the way back is refused", func() bool {
		_, err := third.Ask(t.Context(), "settings", "set", "access", "open")
		return err != nil && strings.Contains(err.Error(), "with --insecure first")
	})
	third.stop()
}
