package cli

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

func TestSettingsShowEffectiveValues(t *testing.T) {
	t.Parallel()
	const stored, note = "http://stored.example.com", "effective value: https://mq.example.com, because public-url is set"
	s := serve(t, t.TempDir(), "--public-url", "https://mq.example.com")
	settings := func(line string) (stdout, stderr string) {
		t.Helper()
		var out, errs bytes.Buffer
		if code := Run(t.Context(), strings.Fields("settings "+line+" --admin "+s.Admin), nil, &out, &errs); code != 0 {
			t.Fatalf("%s: got exit %d: %s", line, code, &errs)
		}
		return out.String(), errs.String()
	}
	// Scripts parse stdout, so it must show the value exactly as stored.
	for _, step := range []struct{ line, stdout string }{
		{"set sns-url " + stored, "sns-url is " + stored + "\n"},
		{"get sns-url", stored + "\n"},
		{"get sns-url --json", `"` + stored + "\"\n"},
	} {
		if stdout, stderr := settings(step.line); stdout != step.stdout || !strings.Contains(stderr, note) {
			t.Errorf("%s: got %q and stderr %q, want %q and %q", step.line, stdout, stderr, step.stdout, note)
		}
	}
	var all map[string]string
	if stdout, stderr := settings("get --json"); json.Unmarshal([]byte(stdout), &all) != nil || all["sns-url"] != stored || !strings.Contains(stderr, note) {
		t.Errorf("get --json: got %q and stderr %q, want the stored value and a note", stdout, stderr)
	}
	if table, _ := settings("get"); !regexp.MustCompile(`(?m)^sns-url +` + regexp.QuoteMeta(stored+" ("+note+")") + `$`).MatchString(table) {
		t.Errorf("get: want the stored and the effective sns-url in:\n%s", table)
	}
	if _, stderr := settings("get region"); stderr != "" {
		t.Errorf("get region: got stderr %q, want none", stderr)
	}
}
