package cli

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func TestVersionFlag(t *testing.T) {
	t.Setenv("HOLDFAST_VERSION", "1.2.3") // container images often set this variable
	if got, want := command(t, 0, "--version"), command(t, 0, "version"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestBannerIsALineOfAJSONLog(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	s := &served{t: t, data: t.TempDir(), cancel: cancel, code: make(chan int, 1), log: &lockedBuffer{}}
	defer s.stop()
	var stdout lockedBuffer
	args := []string{"serve", "--data", s.data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--log-level", "error"}
	go func() { s.code <- Run(ctx, args, strings.NewReader(""), &stdout, s.log) }()
	waitForLog(t, s, `"api":"http://127.0.0.1:`)
	s.stop()
	if stdout.String() != "" {
		t.Errorf("got %q on stdout, want nothing", stdout.String())
	}
	for line := range strings.Lines(s.log.String()) {
		if !json.Valid([]byte(line)) {
			t.Errorf("got %q, want JSON", line)
		}
	}
}

func TestTakenPortNamesItsFlag(t *testing.T) {
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = port.Close() })
	taken := port.Addr().String()
	for _, flags := range [][]string{
		{"--listen", taken},
		{"--admin", taken},
		{"--cluster", "n1=" + taken + ",n2=127.0.0.1:2", "--insecure-peers"},
		{"--peer", taken, "--cluster", "n1=127.0.0.2:1,n2=127.0.0.1:2", "--insecure-peers"},
	} {
		args := append([]string{"serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"}, flags...)
		testenv.Contains(t, command(t, cmdutil.ExitNo, args...), "address already in use", "choose another address with "+flags[0])
	}
}

func TestChangedPublicURLNamesTheCommand(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	serve(t, data, "--public-url", "http://old.test").stop()
	s := serve(t, data, "--public-url", "http://new.test")
	waitForLog(t, s, "setting differs")
	testenv.Contains(t, s.log.String(), "holdfast settings set public-url 'http://new.test' --admin "+s.Admin)
}

func TestFlagThatRestatesADefaultIsComparedWithTheSetting(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	serve(t, data, "--sns-queue-signatures", "off", "--purge-wait", "5s").stop()
	s := serve(t, data, "--sns-queue-signatures", "on")
	waitForLog(t, s, "holdfast settings set sns-queue-signatures ")
	if log := s.log.String(); strings.Contains(log, "purge-wait") {
		t.Errorf("a flag that was not given is reported: %s", log)
	}
}

func TestDocumentedClusterListensOnTheNetwork(t *testing.T) {
	page, err := os.ReadFile("../../docs/cluster.md")
	if err != nil {
		t.Fatal(err)
	}
	example := regexp.MustCompile("holdfast serve (--node n1 [^`]*)").FindSubmatch(page)
	if example == nil {
		t.Fatal("docs/cluster.md has no command for a member")
	}
	secret := filepath.Join(t.TempDir(), "root.secret")
	if err := os.WriteFile(secret, []byte("the-secret-of-the-root-key"), 0o600); err != nil {
		t.Fatal(err)
	}
	args := strings.Fields(strings.NewReplacer(`\`, "", "$root", "AKIAROOT", "root.secret", secret).Replace(string(example[1])))
	expectFlag(t, "listen", "10.0.0.1:4566", args...)
	expectFlag(t, "admin", "10.0.0.1:4567", args...)
}
