package cli

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

func TestSpellingsInFlagsEnvironmentAndFile(t *testing.T) {
	t.Setenv("HOME", "/home/ada")
	for _, test := range []struct{ name, typed, want string }{
		{"memory", "1g", "1GiB"},
		{"memory", "1G", "1GiB"},
		{"memory", "1gib", "1GiB"},
		{"memory", "512Mi", "512MiB"},
		{"memory", "1.5GiB", "1536MiB"},
		{"memory", "1\u00a0GiB", "1GiB"},
		{"memory", "0100MiB", "100MiB"},
		{"memory", "1GB", "1000000000"},
		{"memory", "1.1gb", "1100000000"},
		{"purge-wait", "30", "30s"},
		{"purge-wait", "0.5", "500ms"},
		{"purge-wait", "1m 30 S", "1m30s"},
		{"purge-wait", "+.5m", "30s"},
		{"inflight-limit", "010\r", "10"},
		{"insecure", "on", "true"},
		{"insecure", "Yes", "true"},
		{"insecure", "1", "true"},
		{"insecure", "OFF", "false"},
		{"insecure", "no", "false"},
		{"insecure", "0", "false"},
		{"log-level", "WARN", "warn"},
		{"node", " Alpha\n", "Alpha"},
		{"trusted-proxy", "10.0.0.0/8, ::1/128, ", "[10.0.0.0/8 ::1/128]"},
		{"sns-deny", "10.0.0.0/8\n::1/128\n", "[10.0.0.0/8 ::1/128]"},
		{"data", "~/x", "/home/ada/x"},
		{"data", "~x/~", "~x/~"},
	} {
		t.Run(test.name+"="+test.typed, func(t *testing.T) {
			expectFlag(t, test.name, test.want, "--"+test.name+"="+test.typed)
			expectFlag(t, test.name, test.want, "--config", writeConfig(t, fmt.Sprintf("%s: %q", test.name, test.typed)))
			t.Setenv("HOLDFAST_"+strings.ToUpper(strings.ReplaceAll(test.name, "-", "_")), test.typed)
			expectFlag(t, test.name, test.want)
		})
	}
}

func TestArgumentsOfAWorkersProgramAreNotTrimmed(t *testing.T) {
	parsed, _, err := parse([]string{"work", "q", "--", "tr", "-d", " ", " a,b "}, io.Discard, io.Discard)
	testenv.Must(t, err)
	if got, want := fmt.Sprintf("%q", parsed.Selected().Positional[1].Target.Interface()), `["tr" "-d" " " " a,b "]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestSpacesBetweenMembers(t *testing.T) {
	file := writeConfig(t, "node: n2\ninsecure-peers: yes\ncluster: n1=127.0.0.1:1, n2=127.0.0.1:2")
	expectFlag(t, "cluster", "[n1=127.0.0.1:1 n2=127.0.0.1:2]", "--config", file)
}

func TestSettingsSetTakesTheSpellingsOfFlags(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	for _, test := range []struct{ name, typed, want string }{
		{"purge-wait", "90", "90s"},
		{"sns-deny-private", "On", "true"},
		{"queue-policies", "ENFORCE", "enforce"},
		{"inflight-limit", " 7", "7"},
		{"sns-deny", "10.0.0.0/8, ::1/128,", "10.0.0.0/8,::1/128"},
		{"sns-deny", "", ""},
		{"sns-url", "http://sns.test/A", "http://sns.test/A"},
	} {
		got := command(t, 0, "settings", "set", test.name, test.typed, "--admin", s.Admin)
		if want := test.name + " is " + test.want + "\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
