package cli

import (
	"os"
	"strings"
	"testing"
)

func TestJepsenWithoutARun(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("notes", []byte("no ledger\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("AWS_SECRET_ACCESS_KEY", "")
	for _, test := range []struct {
		line string
		code int
		want string
	}{
		{"", 64, "run"},
		{"run --sed 1", 64, "--seed"},
		{"run --profile slow", 64, "quick"},
		{"run --time 3h", 64, "soak"},
		{"run --rate=-1", 64, "--rate -1"},
		{"run --faults kil", 64, `"kil"`},
		{"run --faults kill --no-faults", 64, "cannot be combined with --no-faults"},
		{"run --mode loopback --workloads lifo", 64, "fifo"},
		{"run --encrypted-nodes 4", 64, "between 0 and 3"},
		{"run --encrypted-nodes 1 --endpoint 127.0.0.1:0 --no-faults", 64, "--encrypted-nodes cannot be combined"},
		{"run --binary missing", 64, "missing"},
		{"run --endpoint 127.0.0.1:0", 64, "requires --no-faults"},
		{"run --endpoint 127.0.0.1:0 --no-faults --mode netns", 64, "starts no nodes"},
		{"run --endpoint 127.0.0.1:0 --no-faults --access-key a", 64, "or neither"},
		{"run --endpoint http://a:b@127.0.0.1:0", 64, "must not contain a password"},
		{"run --endpoint ftp://127.0.0.1:0", 64, "expected a URL"},
		{"run --ledger missing/ledger", 64, "--ledger"},
		{"run --endpoint 127.0.0.1:0 --no-faults --ledger notes", 64, "notes, line 1"},
		{"run --endpoint 127.0.0.1:0 --no-faults --out notes", 64, "choose a new directory"},
		{"run --endpoint 127.0.0.1:0 --no-faults --rate 0", 64, "--rate 0"},
		{"run --endpoint 127.0.0.1:0 --no-faults --time 0", 64, "--time 0"},
		{"check notes", 64, "not the output directory of a run"},
		{"soak --hours 0", 64, "--hours 0"},
		{"replay . --times 0", 64, "--times 0"},
		{"check .", 64, "not the output directory of a run"},
		{"explain P99", 64, `"P99"`},
		{"explain p4", 0, "P4-lease"},
		{"explain", 0, "P1-loss"},
		{"doctor --mode loopback --binary " + os.DevNull, 0, "needs mode netns"},
		{"ledger missing", 3, "missing"},
	} {
		var output strings.Builder
		code := Run(t.Context(), strings.Fields("jepsen "+test.line), strings.NewReader(""), &output, &output)
		if code != test.code || !strings.Contains(output.String(), test.want) {
			t.Errorf("%s: got exit %d and %q, want %d and %q", test.line, code, &output, test.code, test.want)
		}
	}
	if left, _ := os.ReadDir("."); len(left) != 1 {
		t.Errorf("got %v, want no new files", left)
	}
}
