package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/cockroachdb/datadriven"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

// TestCommandLine runs each command line in testdata/commandline, and compares its exit code and output. Output on
// stderr is labelled as such.
func TestCommandLine(t *testing.T) {
	t.Setenv("COLUMNS", "100")
	datadriven.RunTest(t, "testdata/commandline", func(t *testing.T, d *datadriven.TestData) string {
		ctx, cancel := context.WithTimeout(t.Context(), timeout) // in case a command unexpectedly starts a server
		defer cancel()
		var stdout, stderr bytes.Buffer
		code := Run(ctx, strings.Fields(d.Input), strings.NewReader(""), &stdout, &stderr)
		var out strings.Builder
		fmt.Fprintf(&out, "exit %d\n", code)
		for line := range strings.Lines(stderr.String()) {
			out.WriteString("stderr: " + line)
		}
		out.WriteString(stdout.String())
		return out.String()
	})
}

func TestHelpAsAWord(t *testing.T) {
	for _, subject := range []string{"", "serve", "queue", "queue peek"} {
		got, want := command(t, 0, strings.Fields("help "+subject)...), command(t, 0, strings.Fields(subject+" --help")...)
		if got != want {
			t.Errorf("help %s: got %q, want %q", subject, got, want)
		}
	}
}

// newTestParser returns the command-line parser and its grammar, for tests to inspect.
func newTestParser(t *testing.T) (*kong.Kong, *grammar) {
	t.Helper()
	g := &grammar{}
	parser, err := newParser(g, func(int) {}, os.Stdout, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	return parser, g
}

func TestEveryFlagHasAnEnvironmentTwin(t *testing.T) {
	parser, _ := newTestParser(t)
	for _, command := range parser.Model.Leaves(false) {
		for _, flag := range command.Flags {
			if flag.Name == "help" {
				continue
			}
			if isMessageCommand(command) && len(flag.Envs) == 0 {
				continue // see TestNewMessageFlagsHaveNoEnvironmentVariable
			}
			if slices.Contains([]string{"force", "prune", "dry-run", "supersede", "exec", "once", "until-empty"}, flag.Name) {
				if len(flag.Envs) > 0 {
					t.Errorf("%s --%s: got twin %v, want none", command.Path(), flag.Name, flag.Envs)
				}
				continue
			}
			if command.Name == "bench" && flag.Name == "json" {
				continue // bench's --json is a file name rather than a boolean, so it uses HOLDFAST_BENCH_JSON
			}
			if command.Name == "trace" && flag.Name == "data" && slices.Equal(flag.Envs, []string{"HOLDFAST_TRACE_DATA"}) {
				continue // HOLDFAST_DATA would make trace read the directory instead of querying the running node
			}
			if twin := "HOLDFAST_" + strings.ToUpper(command.Name) + "_LIMIT"; flag.Name == "limit" && slices.Equal(flag.Envs, []string{twin}) {
				continue // --limit means different things to peek and redrive, so each has its own variable
			}
			if command.Path() == "doctor all" && flag.Name == "limit" && slices.Equal(flag.Envs, []string{"HOLDFAST_QUEUES_LIMIT"}) {
				continue // "doctor all" shares the flags of "doctor queues"
			}
			if command.Name == "jobs" && flag.Name == "state" && slices.Equal(flag.Envs, []string{"HOLDFAST_JOBS_STATE"}) {
				continue // job states differ from message states, so --state has its own variable here
			}
			want := "HOLDFAST_" + strings.ToUpper(strings.ReplaceAll(flag.Name, "-", "_"))
			if command.Name == "work" && flag.Name != "endpoint" && flag.Name != "json" { // prefixed, because child processes inherit them
				want = strings.Replace(want, "_", "_WORK_", 1)
			}
			if len(flag.Envs) != 1 || flag.Envs[0] != want {
				t.Errorf("%s --%s: got twin %v, want %s", command.Path(), flag.Name, flag.Envs, want)
			}
		}
	}
}

func TestConfigPrecedence(t *testing.T) {
	const (
		inDefault = "1m0s"
		inFile    = "11s"
		inEnv     = "12s"
		inLine    = "13s"
	)
	file := filepath.Join(t.TempDir(), "holdfast.yaml")
	clitest.WriteFile(t, file, "purge-wait: "+inFile+"\n")
	tests := []struct {
		name string
		env  string
		args []string
		want string
	}{
		{name: "default", want: inDefault},
		{name: "file beats default", args: []string{"--config", file}, want: inFile},
		{name: "environment beats file", env: inEnv, args: []string{"--config", file}, want: inEnv},
		{name: "command line beats environment", env: inEnv, args: []string{"--config", file, "--purge-wait", inLine}, want: inLine},
		{name: "command line beats file", args: []string{"--purge-wait", inLine, "--config", file}, want: inLine},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if test.env != "" {
				t.Setenv("HOLDFAST_PURGE_WAIT", test.env)
			}
			parser, g := newTestParser(t)
			if _, err := parser.Parse(append([]string{"serve"}, test.args...)); err != nil {
				t.Fatal(err)
			}
			if got := g.Serve.PurgeWait.String(); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}

func TestConfigFileFromEnvironment(t *testing.T) {
	file := filepath.Join(t.TempDir(), "holdfast.json")
	clitest.WriteFile(t, file, `{"account": "012345678901", "trusted-proxy": ["10.0.0.0/8", "::1/128"], "insecure": true, "inflight-limit": 7}`)
	t.Setenv("HOLDFAST_CONFIG", file)
	parser, g := newTestParser(t)
	if _, err := parser.Parse([]string{"serve"}); err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprintln(g.Serve.Account, g.Serve.TrustedProxy, g.Serve.Insecure, g.Serve.InflightLimit)
	if want := "012345678901 [10.0.0.0/8 ::1/128] true 7\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestConfigFileIsMissing(t *testing.T) {
	parser, _ := newTestParser(t)
	if _, err := parser.Parse([]string{"serve", "--config", filepath.Join(t.TempDir(), "none")}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got error %v, want %v", err, fs.ErrNotExist)
	}
}

func TestConfigFileErrors(t *testing.T) {
	tests := []struct {
		name, text, want string
	}{
		{"unknown key", "purge_wait: 3s", `unknown key "purge_wait"; did you mean "purge-wait"?`},
		{"flag of another command", "floor: true", `unknown key "floor"`},
		{"a file in the file", "config: other.yaml", `unknown key "config"`},
		{"nested", "tls: {cert: a}", "tls: line 1: expected a value or a list of values"},
		{"nested list", "trusted-proxy: [[a]]", "trusted-proxy: line 1: list items must be plain values"},
		{"bad value", "purge-wait: soon", "purge-wait"},
		{"not YAML", "a: b: c", "read config file"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "holdfast.yaml")
			clitest.WriteFile(t, file, test.text)
			parser, _ := newTestParser(t)
			_, err := parser.Parse([]string{"serve", "--config", file})
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got error %v, want one with %q", err, test.want)
			}
		})
	}
}

// An account ID would lose its leading zeros if the config file were parsed as numbers.
func TestConfigFileKeepsText(t *testing.T) {
	expectFlag(t, "account", "000000000012", "--config", writeConfig(t, "account: 000000000012"))
}

// The output of --print-config is a valid config file that yields the same configuration.
func TestPrintConfigIsAConfigFile(t *testing.T) {
	first := printConfig(t, "--memory", "3GiB", "--trusted-proxy", "10.0.0.0/8,::1/128", "--insecure", "--listen", ":1")
	file := filepath.Join(t.TempDir(), "holdfast.json")
	clitest.WriteFile(t, file, first)
	if second := printConfig(t, "--config", file); second != first {
		t.Errorf("got %s, want %s", second, first)
	}
}

func printConfig(t *testing.T, args ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	args = append([]string{"serve", "--print-config"}, args...)
	if code := Run(t.Context(), args, strings.NewReader(""), &stdout, &stderr); code != 0 {
		t.Fatalf("run %v: got exit %d, want 0: %s", args, code, stderr.String())
	}
	return stdout.String()
}

func TestByteSize(t *testing.T) {
	tests := []struct {
		text string
		want cmdutil.ByteSize // -1 means that parsing must fail
	}{
		{"0", 0},
		{"1024", 1 << 10},
		{"1KiB", 1 << 10},
		{"1 GiB", 1 << 30},
		{"2GB", 2e9},
		{"7B", 7},
		{"8388607TiB", 8388607 << 40},
		{"8388608TiB", -1},
		{"9223372036854775807", 1<<63 - 1},
		{"-1", -1},
		{"GiB", -1},
		{"1.5GiB", 3 << 29},
		{"1,5GiB", -1},
		{"500.000", -1},
		{"1e3", -1},
		{"", -1},
	}
	for _, test := range tests {
		got, err := cmdutil.ParseByteSize(test.text)
		if err != nil {
			got = -1
		}
		if got != test.want {
			t.Errorf("%q: got %d, want %d", test.text, got, test.want)
		}
		if again, err := cmdutil.ParseByteSize(got.String()); got >= 0 && (err != nil || again != got) {
			t.Errorf("%q: String is %q, which reads as %d (%v)", test.text, got, again, err)
		}
	}
}
