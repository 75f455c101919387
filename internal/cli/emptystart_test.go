package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/cluster"
	"holdfast.internal/internal/testutil/testenv"
)

func TestEmptyStartIsTheFirstLine(t *testing.T) {
	t.Setenv("HOLDFAST_MISSPELT", "1") // an unknown variable, which causes a warning in the log
	for _, flags := range [][]string{nil, {"--log-level", "error", "--log-format", "text"}} {
		here := t.TempDir()
		t.Chdir(here)
		s := serve(t, "my data", flags...)
		s.stop()
		first, _, _ := strings.Cut(s.log.String(), "\n")
		testenv.Contains(t, first, "new, empty", filepath.Join(here, "my data"))

		for _, again := range [][]string{nil, {"--expect-data"}} {
			s = serve(t, "my data", again...)
			if s.stop(); strings.Contains(s.log.String(), "new, empty") {
				t.Errorf("a second start says:\n%s", s.log)
			}
		}
	}
}

func TestExpectDataRefuses(t *testing.T) {
	refused := func(data string, flags ...string) {
		t.Helper()
		args := append([]string{"serve", "--expect-data", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"}, flags...)
		testenv.Contains(t, command(t, cluster.ExitIdentity, args...), "--expect-data", data, "mount")
	}
	mountPoint := t.TempDir()
	refused(mountPoint)
	refused(filepath.Join(mountPoint, "missing"))
	if made, err := os.ReadDir(mountPoint); err != nil || len(made) > 0 {
		t.Errorf("got %v, %v, want nothing made", made, err)
	}
	if err := os.Mkdir(filepath.Join(mountPoint, "lost+found"), 0o700); err != nil {
		t.Fatal(err)
	}
	refused(mountPoint)
	refused(mountPoint, "--cluster", "n1=127.0.0.1:1,n2=127.0.0.1:2", "--insecure-peers")
}
