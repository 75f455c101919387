package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/cluster/store"
	"holdfast.internal/internal/cli/clitest"
)

// printedArgs finds the named holdfast command on an indented line of output, and returns its shell-expanded arguments.
func printedArgs(t *testing.T, output, name string) ([]string, error) {
	t.Helper()
	line := regexp.MustCompile(`(?m)^  holdfast (` + name + ` .*)$`).FindStringSubmatch(output)
	if line == nil {
		t.Fatalf("no %s command in %q", name, output)
	}
	words, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\n' `+line[1]).CombinedOutput()
	return strings.Split(strings.TrimSpace(string(words)), "\n"), err
}

func TestPrintedStartCommandsHaveTheKeys(t *testing.T) {
	dir := t.TempDir()
	data, restored, file := filepath.Join(dir, "data"), filepath.Join(dir, "Ann's copy"), filepath.Join(dir, "backup")
	masterKey, rootKey := filepath.Join(dir, "master key"), rootKeyArgs(t, "root", testRootSecret)
	clitest.WriteFile(t, masterKey, strings.Repeat("A", 43)+"=")
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	t.Setenv("AWS_SECRET_ACCESS_KEY", testRootSecret)
	s := serve(t, data, append(rootKey, "--master-key-file", masterKey)...)
	command(t, 0, "snapshot", "save", file+"-without-users", "--admin", s.Admin)
	command(t, 0, "user", "add", "ann", "--admin", s.Admin)
	command(t, 0, "key", "add", "ann", "--admin", s.Admin)
	command(t, 0, "snapshot", "save", file, "--admin", s.Admin)
	s.stop()

	outputs := map[string]string{
		restored:       command(t, 0, "snapshot", "restore", file, "--data", restored),
		restored + "2": command(t, 0, "snapshot", "restore", file+"-without-users", "--data", restored+"2"),
		data:           command(t, 0, "recover", data),
	}
	clitest.WriteFile(t, filepath.Join(restored, store.UnfinishedFile), "recover\n")
	outputs[restored+"/"] = command(t, 0, "recover", restored)
	variables := map[string]string{"HOLDFAST_MASTER_KEY_FILE": masterKey, "HOLDFAST_ROOT_ACCESS_KEY": "root", "HOLDFAST_ROOT_SECRET_KEY_FILE": rootKey[3]}
	for data, output := range outputs {
		if words, err := printedArgs(t, output, "serve"); err == nil {
			t.Errorf("got %q without the keys, want the shell to ask for them", words)
		}
		for name, value := range variables {
			t.Setenv(name, value)
		}
		args, err := printedArgs(t, output, "serve")
		if err != nil {
			t.Fatal(args, err)
		}
		for name := range variables { // the flags alone must be enough
			_ = os.Unsetenv(name)
		}
		node := serve(t, data, args[1:]...)
		command(t, 0, "status", "--ready", "--admin", node.Admin)
		node.stop()
	}
}
