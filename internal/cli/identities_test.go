package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

var (
	randomText = regexp.MustCompile(`(AKIA|AIDA|AROA|SECRET_ACCESS_KEY=|hft_)[\w+/]+`)
	momentText = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ][\d:.]+Z?`)
)

// TestIdentityCommands runs each script in testdata/identities against a new node. In a script, "write" creates a file,
// and "run" executes one command per input line.
func TestIdentityCommands(t *testing.T) {
	datadriven.Walk(t, "testdata/identities", func(t *testing.T, script string) {
		directory := t.TempDir()
		t.Setenv(cmdutil.AdminVariable, serve(t, t.TempDir()).Admin)
		for _, name := range []string{"HOLDFAST_FORCE", "HOLDFAST_PRUNE", "HOLDFAST_DRY_RUN", "APP_SECRET"} {
			t.Setenv(name, "true")
		}
		datadriven.RunTest(t, script, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "write" { // with a byte order mark and CRLF, as Notepad saves files
				clitest.WriteFile(t, filepath.Join(directory, d.CmdArgs[0].Key), "\ufeff"+strings.ReplaceAll(d.Input+"\n", "\n", "\r\n"))
				return ""
			}
			var out, previous bytes.Buffer
			for line := range strings.SplitSeq(d.Input, "\n") {
				stdin := strings.NewReader(previous.String()) // pipe the previous command's output into this one
				previous.Reset()
				code := Run(t.Context(), strings.Fields(strings.ReplaceAll(line, "./", directory+"/")), stdin, &previous, &previous)
				fmt.Fprintf(&out, "$ %s: exit %d\n%s", line, code, &previous)
			}
			return momentText.ReplaceAllString(randomText.ReplaceAllString(strings.ReplaceAll(out.String(), directory, "."), "$1…"), "TIME")
		})
	})
}

func TestIdentitiesAtStart(t *testing.T) {
	directory := withoutCredentials(t)
	file, data := filepath.Join(directory, "identities.json"), filepath.Join(directory, "data")
	const text = `{"accounts":[{"id":"111111111111","users":[
{"name":"ann","attach":["AdministratorAccess"],"keys":[{"id":"ann","secret_file":"secret"}]}]}]}`
	clitest.WriteFile(t, file, text)
	checkSaid(t, command(t, cmdutil.ExitUsage, "serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--identities", file), "cannot read secret_file")
	if _, err := os.Stat(data); err == nil {
		t.Error("a start that was refused has made the data directory")
	}

	clitest.WriteFile(t, filepath.Join(directory, "secret"), "ann's secret\n")
	t.Setenv("AWS_ACCESS_KEY_ID", "ann")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "ann's secret")
	for _, start := range []struct{ text, logged string }{
		{text, `"changes":4`}, {text, `"changes":0`}, {strings.Replace(text, "Administrator", "No", 1), "NoAccess was not found"},
	} {
		clitest.WriteFile(t, file, start.text)
		s := serve(t, data, "--identities", file, "--admin-auth", "always")
		checkSaid(t, command(t, 0, "user", "show", "ann", "--admin", s.Admin), "111111111111:user/ann")
		s.stop()
		checkSaid(t, s.log.String(), start.logged)
	}
}
