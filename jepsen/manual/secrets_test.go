package manual

import (
	"regexp"
	"strings"
	"testing"
)

var (
	// printsSecret matches commands whose output is a secret, such as a key, a token or message bodies.
	printsSecret = regexp.MustCompile(`\b(token add|key add|key generate|user add .*--key|holdfast export|` +
		`create-access-key|CreateAccessKey|urandom|openssl rand)\b|\bcat .*(-key\.pem|\.secret|\.key|\.token)\b`)
	writesFile = regexp.MustCompile(`[^2-]>>? *[^&\s]|\| *tee\b`)
	sourcesEnv = regexp.MustCompile(`(^|[;&(]\s*|^\s+)(\.|source) \S+\.env\b`)
)

// secretMistakes returns the lines of a script that write a secret to a file that other users can read, or that
// load a file of variables without exporting them.
func secretMistakes(script string) (mistakes []string) {
	private := false // whether an earlier umask 077 is still in effect
	for line := range strings.Lines(strings.ReplaceAll(script, "\\\n", "")) {
		private = private || strings.HasPrefix(line, "umask 077")
		secret := printsSecret.MatchString(line) && !strings.Contains(line, "--secret-file")
		exposed := secret && writesFile.MatchString(line) && !private && !strings.Contains(line, "(umask 077;")
		if exposed || sourcesEnv.MatchString(line) && !strings.Contains(line, "set -a;") {
			mistakes = append(mistakes, strings.TrimSpace(line))
		}
	}
	return mistakes
}

func TestPagesKeepSecretsPrivateAndExportThem(t *testing.T) {
	for path, page := range sources(t, ".md") {
		blocks, err := commandBlocks(page)
		if err != nil {
			t.Errorf("%s: %v", path, err)
		}
		for _, b := range blocks {
			for _, line := range secretMistakes(b.script) {
				t.Errorf("%s:%d: write secrets as (umask 077; COMMAND > FILE), and load them after set -a;\n%s", path, b.line, line)
			}
		}
	}
}

func TestSecretMistakes(t *testing.T) {
	for script, want := range map[string]int{
		"holdfast user add app --policy p --key > app.env\n. ./app.env":         2,
		"kubectl exec holdfast-0 -- holdfast token add --scope metrics >token":  1,
		"head -c 32 /dev/urandom | base64 \\\n  | tee master.key":               1,
		"cat lb.pem lb-key.pem > bundle.pem":                                    1,
		"(umask 077; holdfast key add a > a.env)\nholdfast key add b > b.env":   1,
		"umask 077\nholdfast key add a > a.env\nset -a; . ./a.env; set +a":      0,
		"holdfast key generate --secret-file root.secret > root.id":             0,
		"token=$(holdfast token add --scope read 2>&1)\nholdfast status > text": 0,
	} {
		if got := secretMistakes(script); len(got) != want {
			t.Errorf("%q: got %q, want %d mistakes", script, got, want)
		}
	}
}
