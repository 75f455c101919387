package queuecmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
)

func TestQueueFindOverSeveralRequests(t *testing.T) {
	const first = `{"messages":[{"body":"apple"}],"scanned":10000,"next":"1"}`
	for name, test := range map[string]struct {
		pages         map[string]string // response bodies, keyed by pagination cursor
		last, failure string
	}{
		"past an empty page": {
			pages: map[string]string{"": first, "1": `{"scanned":10000,"next":"2"}`, "2": `{"messages":[{"body":"pineapple"}],"scanned":1}`},
			last:  "pineapple\n",
		},
		"broken off":    {pages: map[string]string{"": first}, last: "apple\nmore: --after 1\n", failure: "queue orders"},
		"an older node": {pages: map[string]string{"": `{"messages":[{"body":"cherry"}]}`}, failure: "cannot search"},
	} {
		t.Run(name, func(t *testing.T) {
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				io.WriteString(w, test.pages[r.FormValue("after")])
			}))
			defer node.Close()
			find := queueFind{Contains: "apple", Limit: 10}
			find.Admin, find.Account, find.Name = node.URL, "000000000000", "orders"
			var stdout strings.Builder
			err := find.Run(&cmdutil.Console{Ctx: t.Context(), Stdout: &stdout, Stderr: io.Discard})
			if (err == nil) != (test.failure == "") || err != nil && !strings.Contains(err.Error(), test.failure) {
				t.Errorf("got %v, want %q", err, test.failure)
			}
			if !strings.HasSuffix(stdout.String(), test.last) {
				t.Errorf("got %q, want it to end in %q", &stdout, test.last)
			}
		})
	}
}
