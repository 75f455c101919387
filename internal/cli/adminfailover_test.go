package cli

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

// deadAdmin returns the URL of an admin port on which nothing listens. The kernel never assigns port 1 automatically,
// so no other test can start listening on it.
func deadAdmin() string { return "http://127.0.0.1:1" }

// withAdmins returns the context of a command whose --admin lists urls.
func withAdmins(t *testing.T, urls ...string) context.Context {
	return adminclient.WithAdminList(t.Context(), &kong.Node{Target: reflect.ValueOf(adminclient.OneNode{Admin: strings.Join(urls, ",")})})
}

func TestCommandsSkipADeadAdminAddress(t *testing.T) {
	t.Parallel()
	s := serve(t, t.TempDir())
	createQueue(t, s, "orders", nil)
	list := deadAdmin() + ", " + strings.TrimPrefix(s.Admin, "http://") + ","
	for line, want := range map[string]string{
		"queue list":                 "orders",
		"queue show orders":          "orders",
		"queue purge orders":         "orders",
		"settings set purge-wait 7s": "7s",
		"user add ann":               "ann",
		"member list":                "n1",
		"export":                     `"orders"`,
		"console":                    s.Admin + "/console/",
		"snapshot save " + filepath.Join(t.TempDir(), "backup"): "saved",
	} {
		testenv.Contains(t, command(t, 0, append(strings.Fields(line), "--admin", list)...), want)
	}
	if got := command(t, cmdutil.ExitNo, "doctor", "--admin", list); !strings.Contains(got, "no-dead-letter-queue") || strings.Contains(got, deadAdmin()+" ") {
		t.Errorf("doctor: got %q, want findings with commands for the node that responded", got)
	}
	testenv.Contains(t, command(t, cmdutil.ExitNo, "queue", "list", "--admin", deadAdmin()+",127.0.0.1:2"), "127.0.0.1:1: ", "127.0.0.1:2: ")

	ctx := withAdmins(t, deadAdmin(), s.Admin)
	clients, err := adminclient.AWSClients(&cmdutil.Console{Ctx: ctx}, list, "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := clients.SQS.ListQueues(ctx, nil); err != nil {
		t.Errorf("SQS action: %v", err)
	}
}

func TestDrainUsesOnlyTheFirstAddress(t *testing.T) {
	t.Parallel()
	second := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("second node got %s", r.URL) }))
	defer second.Close()
	testenv.Contains(t, command(t, cmdutil.ExitNo, "drain", "--admin", deadAdmin()+","+second.URL), "connection refused")
}

func TestEveryClusterWideCommandFailsOver(t *testing.T) {
	parser, _ := newTestParser(t)
	ownHandling := map[string]bool{"serve": true, "status": true, "drain": true, "member ensure": true}
	for _, leaf := range parser.Model.Leaves(false) {
		name := strings.TrimPrefix(leaf.FullPath(), "holdfast ")
		_, failsOver := reflect.TypeAssert[adminclient.ClusterCommand](leaf.Target)
		for _, flag := range leaf.Flags {
			if flag.Name == "admin" && failsOver == ownHandling[name] && !strings.HasPrefix(name, "jepsen") && name != "bench" {
				t.Errorf("%s: fails over: got %t", name, failsOver)
			}
		}
	}
}

func TestWritesAreNeverRepeatedAtAnotherAddress(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		first       http.HandlerFunc
		repeatsRead bool
	}{
		"connection breaks": {func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, true},
		"no response":       {func(_ http.ResponseWriter, r *http.Request) { _, _ = io.ReadAll(r.Body); <-r.Context().Done() }, true},
		"not ready":         {func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }, true},
		"not found":         {http.NotFound, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first := httptest.NewServer(test.first)
			defer first.Close()
			var calls atomic.Int32
			second := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { calls.Add(1) }))
			defer second.Close()
			for method, want := range map[string]bool{http.MethodGet: test.repeatsRead, http.MethodPost: false} {
				calls.Store(0)
				ctx := withAdmins(t, first.URL, second.URL)
				err := adminclient.Call(ctx, method, first.URL+"/queues", strings.NewReader("{}"), 2*time.Second, nil)
				if repeated := calls.Load() > 0; repeated != want || (err == nil) != want {
					t.Errorf("%s: got repeated = %t and %v, want repeated = %t", method, repeated, err, want)
				}
			}
		})
	}
}

func TestFailoverKeepsRouteAndBodyAndSignsAgain(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	t.Setenv("AWS_SECRET_ACCESS_KEY", testRootSecret)
	s := serve(t, t.TempDir(), rootKeyArgs(t, "root", testRootSecret)...)
	command(t, 0, "settings", "set", "purge-wait", "7s", "--admin", deadAdmin()+"/behind/a/proxy,"+s.Admin)
	testenv.Contains(t, command(t, 0, "settings", "get", "purge-wait", "--admin", s.Admin), "7s")
}
