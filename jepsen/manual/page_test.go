package manual_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

// writePage writes Markdown to a temporary file, turning ~~~ into code fences, and returns the path.
func writePage(t *testing.T, markdown string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "page.md")
	testenv.Must(t, os.WriteFile(file, []byte(strings.ReplaceAll(markdown, "~~~", "```")), 0o600))
	return file
}

func TestRunnerFollowsAPage(t *testing.T) {
	testenv.RequireAll(t)
	file := writePage(t, `
~~~sh
mkdir /srv; cd /srv; name=solo
holdfast serve --node $name \
  --data /var/lib/holdfast &  # goes on
~~~
~~~text
no command
~~~
1. In a list:
   ~~~
   holdfast status 2>/dev/null
   echo $name in $PWD at localhost:4567 FOLDER/file
   ~~~
~~~
holdfast serve --no-such-flag
~~~
`)
	var pid int
	t.Cleanup(func() {
		if pid != 0 && syscall.Kill(pid, 0) == nil {
			t.Error("the server outlives its test")
		}
	})
	p := manual.Open(t, file, broker(t))
	p.Run("serve")
	server := p.Server("solo")
	testenv.Contains(t, server.Output(), p.Path("/var/lib/holdfast"), p.Address("127.0.0.1:4566"))
	server.Kill()
	server.Start()
	server.AwaitReady()
	pid = server.PID()
	p.Replace("FOLDER", "/kept")
	testenv.Contains(t, p.Run("status"), fmt.Sprintf("solo in %s at %s /kept/file", p.Path("srv"), strings.TrimPrefix(server.Admin, "http://")))
	testenv.Contains(t, p.RunExit("serve", 2), "unknown flag")
}

// failures wraps testing.T to record failures instead of failing the test.
type failures struct {
	*testing.T
	text string
}

func (f *failures) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

func (f *failures) Fatalf(format string, args ...any) {
	f.Errorf(format, args...)
	runtime.Goexit()
}

func (f *failures) Failed() bool { return f.text != "" }

func TestRunnerFails(t *testing.T) {
	testenv.RequireAll(t)
	for want, markdown := range map[string]string{
		"4: block was not run": "~~~\necho\n~~~\n~~~\ntrue\n~~~",
		"got exit code 1":      "~~~\nfalse | cat\necho\n~~~",
		"in the next block":    "~~~\ntrue\n~~~",
		"no block is left":     "~~~text\necho\n~~~",
		"is not closed":        "~~~\necho",
		"is outside the test":  "~~~\necho https://example.invalid\n~~~",
	} {
		var got failures
		file := writePage(t, markdown)
		t.Run(want, func(t *testing.T) {
			got.T = t
			binary := broker(t)
			var page sync.WaitGroup // Fatalf ends this goroutine instead of the subtest
			page.Go(func() { manual.Open(&got, file, binary).Run("echo") })
			page.Wait()
		})
		testenv.Contains(t, got.text, want)
	}
}
