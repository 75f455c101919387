package table

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// complaints wraps testing.T to record errors instead of failing the test.
type complaints struct {
	*testing.T
	text string
}

func (c *complaints) Errorf(format string, args ...any) { c.text += fmt.Sprintf(format, args...) }

func TestStaleTableFailsUntilRewritten(t *testing.T) {
	const above, below = "Text.\n\n<!-- table: flags -->\n| flag | default |\n|---|---|\n", "\n| another |\n"
	file := filepath.Join(t.TempDir(), "page.md")
	if err := os.WriteFile(file, []byte(above+"| old | 1 |\n"+below), 0o600); err != nil {
		t.Fatal(err)
	}
	rows := [][]string{{"flag", "default"}, {Code("a|b"), Code("")}}
	const row = "| `a\\|b` | |\n"

	if got := Column(t, file, "flags", 1); len(got) != 1 || got["old"] != "1" {
		t.Errorf("got the column %q, want the default of old", got)
	}

	rewrite = false
	stale := &complaints{T: t}
	Check(stale, file, "flags", rows)
	if want := "make docs\n-| old | 1 |\n+" + row; !strings.HasSuffix(stale.text, want) {
		t.Errorf("got %q, want it to end in %q", stale.text, want)
	}

	rewrite = true
	Check(t, file, "flags", rows)
	if got, _ := os.ReadFile(file); string(got) != above+row+below {
		t.Errorf("rewritten to:\n%s", got)
	}
}
