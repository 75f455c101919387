package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
)

func TestManPagesHaveEveryFlag(t *testing.T) {
	t.Setenv("SOURCE_DATE_EPOCH", "86400")
	dir := filepath.Join(t.TempDir(), "my man")
	command(t, 0, "man", "--dir", dir)
	check := func(file string, texts ...string) {
		t.Helper()
		source, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range texts {
			if !strings.Contains(strings.ReplaceAll(string(source), `\-`, "-"), text) {
				t.Errorf("%s lacks %q", file, text)
			}
		}
	}
	parser, _ := newTestParser(t)
	for _, form := range parser.Model.Leaves(true) {
		page := "holdfast-" + strings.Fields(form.Path())[0]
		check("man1/holdfast.1", page+"(1)")
		texts := []string{form.FullPath(), " 1970-01-02 "}
		for _, flag := range form.Flags {
			if !flag.Hidden {
				texts = append(append(texts, "--"+flag.Name), flag.Envs...)
			}
		}
		check("man1/"+page+".1", texts...)
	}
	check("man5/holdfast.yaml.5", "data: DIR", "insecure: true|false", "purge-wait: DURATION")
	command(t, cmdutil.ExitUsage, "man", "complete")
}

func TestRoffEscape(t *testing.T) {
	if got, want := roffEscape(`./a\b --c 'd' …`), `\&./a\eb \-\-c \(aqd\(aq \[u2026]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
