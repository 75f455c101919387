// Package shell_test tests tab completion in bash, zsh and fish.
package shell_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/holdfasttest"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestCompletion(t *testing.T) {
	testenv.RequireAll(t)
	binary, err := testenv.Broker(t.TempDir())
	testenv.Must(t, err)
	t.Setenv("HOLDFAST_BIN", binary)
	broker := holdfasttest.Start(t)
	response, err := http.PostForm(broker.URL, url.Values{"Action": {"CreateQueue"}, "QueueName": {"orders"}})
	testenv.Must(t, err)
	response.Body.Close()
	noNode := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer noNode.Close()

	lastWords := map[string]string{ // typed text → expected last word after Tab
		"qu":                   "queue",
		"queue peek --stat":    "--state",
		"queue peek --state d": "delayed",
		"queue peek --state=d": "--state=delayed",
		"queue peek or":        "orders",
		"serve --config or":    "ordinary.yaml",
		"serve --config=or":    "--config=ordinary.yaml",
		"queue peek --admin " + noNode.URL + " or": "or",
	}
	lines := slices.Sorted(maps.Keys(lastWords))
	for name, complete := range map[string]session{"bash": inBash, "zsh": inZsh, "fish": inFish} {
		t.Run(name, func(t *testing.T) {
			shell := name
			if name != "bash" {
				shell = tool.Path(t, name)
			}
			home := t.TempDir()
			t.Chdir(home)
			testenv.Must(t, os.Symlink(binary, "holdfast"))
			testenv.Must(t, os.WriteFile("ordinary.yaml", nil, 0o600))
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			args, keys := complete(shell, lines)
			command := exec.CommandContext(ctx, args[0], args[1:]...)
			command.Env = []string{
				"HOME=" + home, "PATH=" + home + ":" + os.Getenv("PATH"), "TERM=vt100", "LANG=C.UTF-8",
				"HOLDFAST_ADMIN=" + broker.AdminURL, "HOLDFAST_COMPLETE_TIMEOUT=1m",
			}
			keyboard, err := command.StdinPipe() // stdin stays open, as a terminal does
			testenv.Must(t, err)
			fmt.Fprint(keyboard, keys)
			screen, err := command.CombinedOutput()
			text, _ := os.ReadFile("completed")
			completed := slices.Collect(strings.Lines(string(text)))
			if err != nil || len(completed) != len(lines) || strings.Contains(string(screen), "holdfast:") {
				t.Fatalf("got %v and %q, with this on the screen:\n%s", err, completed, screen)
			}
			for i, line := range lines {
				if !strings.HasSuffix(" "+completed[i], " "+lastWords[line]+"\n") {
					t.Errorf("%q: got %q, want it to end in %q", line, completed[i], lastWords[line])
				}
			}
		})
	}
}

// A session returns a shell command and the keystrokes that make it write each completed line to the file "completed".
type session func(shell string, lines []string) (command []string, keys string)

// typed returns keystrokes that type each line, press Tab, and then use Ctrl-A to prefix the line with echo.
func typed(lines []string) string {
	var keys strings.Builder
	for _, line := range lines {
		fmt.Fprintf(&keys, "holdfast %s\t\x01echo >> completed \n", line)
	}
	return keys.String() + "exit\n"
}

func inTerminal(command string) []string { return []string{"script", "-qec", command, os.DevNull} }

func inBash(shell string, lines []string) ([]string, string) {
	return inTerminal(shell + " --norc"), "source <(holdfast completion bash)\n" + typed(lines)
}

// inZsh loads the completion script from fpath, as the packages install it. It also sets the search paths, because an
// unpacked zsh cannot find its own files.
func inZsh(shell string, lines []string) ([]string, string) {
	setup := fmt.Sprintf(`root=%q; module_path+=($root$^module_path); fpath=(~ $fpath $root$^fpath)`, filepath.Dir(filepath.Dir(shell)))
	return inTerminal(fmt.Sprintf(`echo '%s' > .zshenv; touch .zshrc; holdfast completion zsh > _holdfast; exec %q -d`, setup, shell)),
		"bindkey -e; autoload compinit; compinit -uD\n" + typed(lines)
}

func inFish(shell string, lines []string) ([]string, string) {
	const script = `holdfast completion fish | source
for line in $argv
    set words (complete -C "holdfast $line" | string split -f1 \t) $line
    echo $words[1] >> completed
end`
	return append([]string{shell, "--no-config", "-c", script}, lines...), ""
}
