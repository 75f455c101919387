package cli

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/cmdutil"
	doctable "holdfast.internal/jepsen/manual/table"
	"holdfast.internal/raftfsm"
)

const (
	configurationPage = "../../docs/configuration.md"
	operationsPage    = "../../docs/troubleshooting.md"
)

func TestDocsListFlagsAndSettings(t *testing.T) {
	parser, err := newParser(&grammar{}, func(int) {}, io.Discard, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	commands := parser.Model.Children
	flags := commands[slices.IndexFunc(commands, func(c *kong.Node) bool { return c.Name == "serve" })].Flags
	variableOf := func(f *kong.Flag) string { return doctable.Code(strings.Join(f.Envs, ", ")) }

	meanings := doctable.Column(t, configurationPage, "settings", 3)
	rows := [][]string{{"setting", "variable", "changeable", "meaning"}}
	for _, setting := range raftfsm.DefaultSettings().List() {
		name := doctable.Code(setting.Name)
		variable, changeable, meaning := "", "no", meanings[name]
		if i := slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == setting.Name }); i >= 0 {
			variable, meaning = variableOf(flags[i]), flags[i].Help
			flags = slices.Delete(flags, i, i+1)
		}
		if raftfsm.IsChangeable(setting.Name) {
			changeable = "yes"
		}
		if meaning == "" {
			t.Errorf("%s: write what the setting %s means", configurationPage, name)
		}
		rows = append(rows, []string{name, variable, changeable, meaning})
	}
	doctable.Check(t, configurationPage, "settings", rows)

	rows = [][]string{{"flag", "variable", "meaning"}}
	for _, f := range flags {
		if !f.Hidden {
			rows = append(rows, []string{doctable.Code(strings.TrimSpace("--" + f.Name + " " + f.PlaceHolder)), variableOf(f), f.Help})
		}
	}
	doctable.Check(t, configurationPage, "flags", rows)
}

func TestDocsListExitCodes(t *testing.T) {
	codes := []string{"0", strconv.Itoa(cmdutil.ExitNo), strconv.Itoa(cmdutil.ExitUsage)}
	for _, constant := range regexp.MustCompile(`\bExit\w+ += (\d+)`).FindAllStringSubmatch(sourceOf(t, "cluster"), -1) {
		codes = append(codes, constant[1])
	}
	causes, remedies := doctable.Column(t, operationsPage, "exit codes", 1), doctable.Column(t, operationsPage, "exit codes", 2)
	rows := [][]string{{"code", "why `holdfast serve` exited", "what to do"}}
	for _, code := range codes {
		if causes[code] == "" || remedies[code] == "" {
			t.Errorf("%s: write the cause of exit code %s, and what to do", operationsPage, code)
		}
		rows = append(rows, []string{code, causes[code], remedies[code]})
	}
	doctable.Check(t, operationsPage, "exit codes", rows)
}

// The reasons that a node reports are free text with no central list, so this test detects only documented reasons that
// were removed or reworded, not undocumented ones.
func TestDocsQuoteReasons(t *testing.T) {
	source := sourceOf(t, "cluster") + sourceOf(t, "cluster/keyring") + sourceOf(t, "internal/cli/servecmd")
	for reason := range doctable.Column(t, operationsPage, "reasons", 0) {
		if !regexp.MustCompile(`".*` + regexp.QuoteMeta(strings.Trim(reason, "`")) + `.*"`).MatchString(source) {
			t.Errorf("%s: no node gives the reason %s", operationsPage, reason)
		}
	}
}

// sourceOf returns the concatenated source code of a package, excluding its tests.
func sourceOf(t *testing.T, directory string) string {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join("../..", directory, "*.go"))
	var source []byte
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source = append(source, text...)
	}
	return string(source)
}
