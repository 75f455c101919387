package cli

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// silentPort returns the address of a port that accepts connections but never responds.
func silentPort(t *testing.T) string {
	t.Helper()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { port.Close() })
	return port.Addr().String()
}

func checkCompletions(t *testing.T, lines map[string]string) {
	t.Helper()
	for line, want := range lines {
		var out strings.Builder
		code := Run(t.Context(), []string{"complete"}, strings.NewReader("holdfast "+line), &out, &out)
		var words []string
		for candidate := range strings.Lines(out.String()) {
			words = append(words, strings.Fields(candidate)[0])
		}
		if got := strings.Join(words, " "); code != 0 || got != want {
			t.Errorf("%q: got %q and exit %d, want %q", line, got, code, want)
		}
	}
}

func TestCompleteGrammar(t *testing.T) {
	t.Setenv("HOLDFAST_ADMIN", silentPort(t))
	checkCompletions(t, map[string]string{
		"qu":                          "queue",
		"comp":                        "completion",
		"completion ":                 "bash zsh fish",
		"  queue \\\n pe":             "peek",
		"queue peek --st":             "--stale --state",
		"queue peek --stale --state ": "visible inflight delayed",
		"queue peek --state=d":        "delayed",
		"queue peek --state 'd":       "delayed",
		"queue peek --limit ":         "",
		"queue peek ":                 "",
		"serve --log-format ":         "text json",
		"serve --config=":             completeFiles,
		`serve --data "my d`:          completeFiles,
		`serve --data my\ d`:          completeFiles,
		`serve --data '' --log-l`:     "--log-level",
		"recover a b ":                completeFiles,
		"bench -c ":                   "",
		"nonsense ":                   "",
	})
}

func TestCompleteNames(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/caller" {
			fmt.Fprint(w, `{"account":"own"}`)
			return
		}
		if r.URL.Path == "/buses" {
			fmt.Fprint(w, `{"items":[{"name":"shop"}]}`)
			return
		}
		fmt.Fprintf(w, `[{"name":"%s-%s"},{"name":"not a name"}]`, r.FormValue("account"), r.URL.Path[1:])
	}))
	defer node.Close()
	t.Setenv("HOLDFAST_ADMIN", silentPort(t))
	t.Setenv("HOLDFAST_COMPLETE_TIMEOUT", timeout.String())
	checkCompletions(t, map[string]string{
		"bus rules --admin " + node.URL + " ":                  "shop",
		"queue show --admin " + node.URL + " ":                 "own-queues",
		"queue show --admin=" + node.URL + " --account other ": "other-queues",
		"queue show --admin " + node.URL + " first o":          "",
		"topic subscriptions --admin " + node.URL + " o":       "own-topics",
	})
}
