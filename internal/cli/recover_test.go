package cli

import (
	"os"
	"path/filepath"
	"testing"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func TestRecoverTakesPathsAsTheyAre(t *testing.T) {
	here := t.TempDir()
	t.Chdir(here)
	const data = "Ann's data, old"
	serve(t, data).stop()
	testenv.Contains(t, command(t, 0, "recover", data, "./"+data+"/", "--dry-run"), "already a single-node cluster", "--data '"+here+`/Ann'\''s data, old'`)
	testenv.Contains(t, command(t, cmdutil.ExitUsage, "recover", data, ""), "directory 2 is an empty string")
	testenv.Contains(t, command(t, cmdutil.ExitNo, "recover", filepath.Join(data, store.IdentityFile)), "not a directory")
}

// A recovery that was interrupted before its last step leaves a directory that looks like a single-node cluster but
// does not start. Running recover again completes it.
func TestRecoverFinishesWhatWasCutOff(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	serve(t, data).stop()
	if err := os.WriteFile(filepath.Join(data, store.UnfinishedFile), []byte("recover\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	testenv.Contains(t, command(t, 0, "recover", data), "was interrupted", "Recovered")
	serve(t, data, "--expect-data")
}
