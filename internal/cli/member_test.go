package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
)

const threeMembers = `{"node":"n1","ready":true,"leader":"n1","members":[
	{"name":"n1","encrypted":true,"id":"n1/a","peer":"a:1","suffrage":"voter","up":true,"version":"v1"},
	{"name":"n2","id":"n2/b","peer":"b:1","suffrage":"voter","reason":"refused"},
	{"name":"n3","id":"n3/c","peer":"c:1","suffrage":"nonvoter","up":true,"lag_entries":7,"version":"v1"}]}`

const laggingStandby = `{"node":"n1","ready":true,"leader":"n1","members":[
	{"name":"s1","id":"s1/d","peer":"d:1","suffrage":"nonvoter","standby":true,"up":true,"lag_entries":7,"standby_lag_ms":1500}]}`

// TestMemberAndDrainCommands runs the member and drain commands against a fake admin port with scripted responses.
func TestMemberAndDrainCommands(t *testing.T) {
	const (
		waiting   = `202 {"stage":"waiting","detail":"start it"}`
		catching  = `202 {"stage":"catching-up","detail":"behind","applied":1,"goal":9}`
		done      = `200 {"name":"n2","stage":"done","detail":"so it is"}`
		refused   = `409 {"error":"no majority"}`
		interrupt = "interrupt"
		add       = `POST /members {"name":"n4","peer":"d:1"}`
	)
	for _, tt := range []struct {
		line, status, request string
		responses             []string // the last response repeats indefinitely
		code                  int
		want                  string
	}{
		{"member list", threeMembers, "", nil, 0, "n1 n1/a a:1 leader 0 v1 yes up n2 n2/b b:1 voter 0 - - down: refused n3 n3/c c:1 nonvoter 7 v1 no up"},
		{"member list --json", threeMembers, "", nil, 0, `[{"name":"n1",`},
		{"status", threeMembers, "", nil, 0, "n3 (nonvoter) 7 entries behind"},
		{"member list", laggingStandby, "", nil, 0, "s1 s1/d d:1 standby 7 (lag 1.5s)"},
		{"status", laggingStandby, "", nil, 0, "s1 (standby, lag 1.5s) 7 entries behind"},
		{
			"member add n4=d:1", threeMembers, add,
			[]string{`503 {"error":"no leader"}`, waiting, waiting, catching, done},
			0, "waiting: no leader start it behind: entry 1 of 9 so it is",
		},
		{"member add n4=d:1 --wait 1ms", threeMembers, add, []string{waiting}, 1, "no progress for 1ms: start it; run the same command"},
		{"member add n4=d:1", threeMembers, add, []string{interrupt}, 1, "interrupted; run the same command"},
		{"member add n4=d:1", `{"node":"n4"}`, "", nil, 1, "is not a member of a cluster"},
		{"member add n4=d:1 --allow-plain", threeMembers, `POST /members {"name":"n4","peer":"d:1","allow_plain":true}`, []string{done}, 0, "so it is"},
		{"member add n4", threeMembers, "", nil, 2, "expected NAME=HOST:PORT"},
		{"member add s1=s:1 --standby", threeMembers, `POST /members {"name":"s1","peer":"s:1","standby":true}`, []string{catching, done}, 0, "so it is"},
		{"member promote s1", withStandby, "POST /members/s1/promote {}", []string{catching, done}, 0, "behind: entry 1 of 9 so it is"},
		{"member replace n2=b:1 --json", threeMembers, `POST /members/n2/replace {"name":"n2","peer":"b:1"}`, []string{done}, 0, done[4:]},
		{"member move n2=b:2", threeMembers, `POST /members/n2/move {"name":"n2","peer":"b:2"}`, []string{done}, 0, "so it is"},
		{"member remove n1", threeMembers, "DELETE /members/n1 ", []string{refused}, 1, "holdfast: no majority"},
		{"member remove n9", threeMembers, "", nil, 1, `"n9" is not a member; the members are n1, n2, n3`},
		{"drain", "", "POST /drain ", []string{refused, done}, 1, "no majority; to stop the node anyway, send it SIGTERM"},
		{"drain --wait 1h", "", "POST /drain ", []string{refused, `200 {"node":"n1"}`}, 0, "waiting: no majority n1 has stopped"},
	} {
		t.Run(tt.line, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var asked atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/status" {
					fmt.Fprint(w, tt.status)
					return
				}
				if r.URL.Path == "/trouble" {
					http.NotFound(w, r)
					return
				}
				body, _ := io.ReadAll(r.Body)
				if got := fmt.Sprintf("%s %s %s", r.Method, r.URL, body); got != tt.request {
					t.Errorf("got request %q, want %q", got, tt.request)
					return
				}
				response := tt.responses[min(int(asked.Add(1)), len(tt.responses))-1]
				if response == interrupt {
					cancel()
					response = waiting
				}
				status, _ := strconv.Atoi(response[:3])
				w.WriteHeader(status)
				fmt.Fprint(w, response[4:])
			}))
			defer server.Close()
			var said strings.Builder
			code := Run(ctx, append(strings.Fields(tt.line), "--admin", server.URL), nil, &said, &said)
			if got := strings.Join(strings.Fields(said.String()), " "); code != tt.code || !strings.Contains(got, tt.want) {
				t.Errorf("got exit %d, %q, want %d, %q", code, got, tt.code, tt.want)
			}
		})
	}
}
