package jepsen_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// masterKeyFlags writes the keys to a file, and returns the flags that name it.
func masterKeyFlags(t *testing.T, path string, keys ...string) []string {
	t.Helper()
	testenv.Must(t, os.WriteFile(path, []byte(strings.Join(keys, "")), 0o600))
	return []string{"--master-key-file", path}
}

// runOK runs holdfast, which must succeed, and returns its output.
func runOK(t *testing.T, args ...string) string {
	t.Helper()
	code, output := execute(t, binary, args...)
	if code != 0 {
		t.Fatalf("%q: exit code %d:\n%s", args, code, output)
	}
	return output
}

// The members are replaced with encrypted ones and the master key is rotated, both under load.
// Afterwards the new key alone is enough to restore, export and recover.
func TestClusterIsEncryptedAndRotatesItsMasterKey(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	keyFile, oldKey, newKey := filepath.Join(t.TempDir(), "master.key"), fault.NewMasterKey(), fault.NewMasterKey()
	keyFlags := masterKeyFlags(t, keyFile, oldKey)
	c := startTrio(t, slices.Concat(rollFlags, keyFlags)...)
	n1 := c.Nodes()[0]
	runOK(t, "user", "add", "app", "--key", "--admin", n1.Admin()) // a secret to re-encrypt
	q := createQueue(t, c.unrecorded(n1), "backlog", "300")
	bodies := fill(t, c.unrecorded(n1), q, 20)

	load := c.drive(timeout)
	for _, n := range c.Nodes() {
		n.SetEncrypted()
		c.replace(n, c.Others(n)[0])
	}
	masterKeyFlags(t, keyFile, newKey, oldKey)
	c.roll(binary, c.Nodes()...)
	awaitTrue(t, "a reseal", func() bool { // rejected until the members have reported the new key
		code, _ := command(t, n1, "settings", "reseal")
		return code == 0
	})
	masterKeyFlags(t, keyFile, newKey)
	c.roll(binary, c.Nodes()...)
	expectSteadySends(t, c.recorder.Operations(), c.recorder.Now())
	load.judge(tolerance(3*time.Second, 10*time.Second))
	expectNoErrors(t, c.recorder.Operations())
	awaitEqualStates(t, c.Nodes()...)
	for _, n := range c.Nodes() {
		awaitSaid(t, n, "old master keys removed")
	}

	backup, restored := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	runSnapshot(t, "save", backup, "--admin", n1.Admin())
	testenv.Must(t, c.Kill())
	oldKeyFlags := masterKeyFlags(t, keyFile+".old", oldKey)
	for _, n := range c.Nodes() {
		_, output := execute(t, binary, append([]string{"export", n.DataDir()}, oldKeyFlags...)...)
		expectText(t, output, "needs master key")
	}
	exported := runOK(t, append([]string{"export", n1.DataDir()}, keyFlags...)...)
	for body := range bodies {
		expectText(t, exported, body[strings.LastIndex(body, "."):]) // look for the body's checksum, which JSON does not escape
	}
	runSnapshot(t, append([]string{"restore", backup, "--data", restored}, keyFlags...)...)
	runOK(t, append([]string{"recover", n1.DataDir()}, keyFlags...)...)
	for _, data := range []string{restored, n1.DataDir()} {
		n := startNodeIn(t, data, keyFlags...)
		if !status(t, n).Encrypted {
			t.Errorf("%s is not encrypted", data)
		}
		expectAll(t, newClient(t, n), q, bodies)
	}
}
