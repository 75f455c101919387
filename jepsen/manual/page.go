package manual

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// timeout bounds every wait. It is long enough for a busy machine.
const timeout = 2 * time.Minute

// Page is a documentation page whose commands a test is running. Its methods must be called from the test's goroutine,
// and fail the test on any error.
type Page struct {
	t      testing.TB
	file   string
	blocks []block // blocks that have not been run yet

	root         string // directory in which the page's commands work
	scratch      string // directory for the binary, command output and saved shell state
	network      string // prefix of the test's loopback addresses: "127.a.b."
	hosts        map[string]string
	addresses    map[string]string
	replacements map[string]string
	servers      map[string]*Server
}

// Open reads a Markdown file. When the page's commands call holdfast, they run the given binary.
func Open(t testing.TB, file, binary string) *Page {
	t.Helper()
	p := &Page{
		t: t, file: file, root: t.TempDir(), scratch: t.TempDir(),
		network: fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250)),
		hosts:   map[string]string{}, addresses: map[string]string{}, replacements: map[string]string{},
		servers: map[string]*Server{},
	}
	markdown, err := os.ReadFile(file)
	p.must(err)
	p.blocks, err = commandBlocks(string(markdown))
	p.must(err)
	binary, err = filepath.Abs(binary)
	p.must(err)
	p.must(os.Symlink(binary, filepath.Join(p.scratch, "holdfast")))
	t.Cleanup(func() {
		if len(p.blocks) > 0 && !t.Failed() && !t.Skipped() {
			t.Errorf("%s:%d: block was not run:\n%s", file, p.blocks[0].line, p.blocks[0].script)
		}
	})
	return p
}

// Run runs the next block, which must contain the string words and succeed. It returns the combined stdout and stderr.
func (p *Page) Run(words string) string {
	p.t.Helper()
	return p.RunExit(words, 0)
}

// RunExit is like Run, but the block must exit with the given code.
func (p *Page) RunExit(words string, code int) string {
	p.t.Helper()
	return p.expect(p.Take(words), code)
}

// Take consumes the next block, which must contain the string words, and returns it verbatim without running it. It is
// for tests that run the block in their own way.
func (p *Page) Take(words string) string {
	p.t.Helper()
	if len(p.blocks) == 0 {
		p.t.Fatalf("%s: no block is left, want one with %q", p.file, words)
	}
	next := p.blocks[0]
	p.blocks = p.blocks[1:]
	if !strings.Contains(next.script, words) {
		p.t.Fatalf("%s:%d: want %q in the next block, got:\n%s", p.file, next.line, words, next.script)
	}
	return next.script
}

// Shell runs a script supplied by the test as if it were a block of the page. The script must succeed.
func (p *Page) Shell(script string) string {
	p.t.Helper()
	return p.expect(script, 0)
}

func (p *Page) expect(script string, want int) string {
	p.t.Helper()
	output, code := p.Try(script)
	if code != want {
		p.t.Fatalf("%s: got exit code %d, want %d:\n%s\n%s", p.file, code, want, script, output)
	}
	return output
}

// Try is like Shell, but returns the exit code instead of requiring success.
func (p *Page) Try(script string) (output string, code int) {
	p.t.Helper()
	for rest := p.localize(script); rest != "" && code == 0; {
		var commands, serve string
		commands, serve, rest = cutServe(rest)
		if strings.TrimSpace(commands) != "" {
			shell := p.start(saveState + commands)
			code = shell.wait()
			output += shell.output()
		}
		if serve != "" && code == 0 {
			server := &Server{page: p, command: serve}
			if !server.launch() {
				code = server.Wait()
			}
			output += server.Output()
		}
	}
	return output, code
}

// Await polls done until it returns true, and fails the test on timeout.
func (p *Page) Await(what string, done func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(timeout); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatalf("%s: waited in vain for %s", p.file, what)
		}
	}
}

func (p *Page) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("%s: %v", p.file, err)
	}
}

// Section runs the blocks under a level-two heading in a parallel subtest. Like a reader who starts at that heading,
// the subtest has a new directory, new addresses and no variables.
func (p *Page) Section(t *testing.T, heading string, test func(*testing.T, *Page)) {
	t.Helper()
	blocks := slices.DeleteFunc(slices.Clone(p.blocks), func(b block) bool { return b.section != heading })
	p.blocks = slices.DeleteFunc(p.blocks, func(b block) bool { return b.section == heading })
	t.Run(heading, func(t *testing.T) {
		t.Parallel()
		section := Open(t, p.file, filepath.Join(p.scratch, "holdfast"))
		section.blocks = blocks
		test(t, section)
	})
}
