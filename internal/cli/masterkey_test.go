package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/trouble"
)

func TestRunningNodeReportsAChangedKeyFile(t *testing.T) {
	t.Parallel()
	keys := masterKeyArgs(t, 0)
	s := serve(t, t.TempDir(), append(keys, "--encrypt")...)
	storeMarkers(t, s)
	replaceKeys := func(with ...byte) {
		t.Helper()
		if err := os.Rename(masterKeyArgs(t, with...)[1], keys[1]); err != nil {
			t.Fatal(err)
		}
	}
	awaitFinding := func(want bool) {
		t.Helper()
		(&story{T: t}).await("the finding to change", func() bool {
			var found trouble.Selection
			if err := adminclient.Call(t.Context(), http.MethodGet, adminclient.URL(s.Admin)+"/trouble?fresh=true", nil, adminclient.ReadTimeout, &found); err != nil {
				t.Fatal(err)
			}
			return found.Counts[trouble.Critical] > 0 == want
		})
	}

	replaceKeys(1, 0)
	testenv.Contains(t, command(t, 1, "settings", "reseal", "--admin", s.Admin), "has changed since startup on n1")

	replaceKeys(1)
	awaitFinding(true)
	testenv.Contains(t, command(t, 1, "doctor", "--admin", s.Admin),
		"critical: node n1: master-key-file-unusable", "needs master key "+fingerprint0, "holdfast export --output")
	if got := command(t, 0, "status", "--admin", s.Admin+","+s.Admin); strings.Count(got, "master-key-file-unusable") != 1 {
		t.Errorf("got %q, want the finding once", got)
	}
	testenv.Contains(t, command(t, 0, "export", "--admin", s.Admin), "marker-body")

	replaceKeys(0)
	awaitFinding(false)
	command(t, 0, "settings", "reseal", "--admin", s.Admin)

	if err := os.Remove(keys[1]); err != nil {
		t.Fatal(err)
	}
	awaitFinding(true)
}

func TestGeneratingAKeyIsSuggestedOnlyWithoutData(t *testing.T) {
	t.Parallel()
	used := t.TempDir()
	keyFile := filepath.Join(t.TempDir(), "master.key")
	clitest.WriteFile(t, keyFile, "truncated")
	serveEncrypted(t, used).stop()
	for data, want := range map[string]bool{used: false, t.TempDir(): true} {
		if got := failedStart(t, 2, data, "--master-key-file", keyFile); strings.Contains(got, "generate") != want {
			t.Errorf("got %q, want the advice: %v", got, want)
		}
	}
	if got := command(t, 1, "export", used, "--master-key-file", keyFile); strings.Contains(got, "generate") {
		t.Errorf("got %q", got)
	}
}

func TestRestoreSaysWhetherTheDirectoryIsEncrypted(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "backup")
	command(t, 0, "snapshot", "save", file, "--admin", serve(t, t.TempDir()).Admin)
	for flag, want := range map[string]string{"--encrypt=false": "directory is not encrypted", "--encrypt": "directory is encrypted"} {
		testenv.Contains(t, command(t, 0, append([]string{"snapshot", "restore", file, "--data", t.TempDir(), flag}, masterKeyArgs(t, 0)...)...), want)
	}
}

// After a restart with both keys, and until "settings reseal" runs, the new key decrypts the data but not the secrets.
func TestVerifyNamesTheMasterKeyOfTheSecrets(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	s := serveEncrypted(t, data)
	command(t, 0, "user", "add", "ann", "--admin", s.Admin)
	command(t, 0, "key", "add", "ann", "--admin", s.Admin)
	s.stop()
	both, newKey := masterKeyArgs(t, 1, 0), masterKeyArgs(t, 1)
	s = serve(t, data, both...)
	command(t, 0, "snapshot", "save", file, "--admin", s.Admin)
	s.stop()

	const lacking = "master key " + fingerprint0 + ", which is not in --master-key-file"
	testenv.Contains(t, command(t, 0, append([]string{"snapshot", "verify", file}, both...)...), "needs master key "+fingerprint0)
	testenv.Contains(t, command(t, 1, append([]string{"snapshot", "verify", file}, newKey...)...), lacking)
	testenv.Contains(t, command(t, 0, append([]string{"snapshot", "restore", file, "--data", t.TempDir()}, newKey...)...), lacking)
	testenv.Contains(t, command(t, 0, append([]string{"wal", "verify", data}, newKey...)...), lacking)

	s = serve(t, data, both...)
	command(t, 0, "settings", "reseal", "--admin", s.Admin)
	s.stop()
	if got := command(t, 0, append([]string{"wal", "verify", data}, newKey...)...); strings.Contains(got, "master key") {
		t.Errorf("after the reseal: got %q", got)
	}
}
