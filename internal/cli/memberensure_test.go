package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// withStandby is threeMembers with a standby that is down.
var withStandby = strings.TrimSuffix(threeMembers, "]}") + `,{"name":"s1","id":"s1/d","peer":"s:1","suffrage":"nonvoter","standby":true}]}`

func TestMemberEnsure(t *testing.T) {
	// The fake admin port echoes each change in the detail field. The paths /blank and /unready imitate other nodes.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch body, _ := io.ReadAll(r.Body); r.URL.Path {
		case "/blank/status":
			fmt.Fprint(w, `{"node":"n4"}`)
		case "/unready/status":
			fmt.Fprint(w, `{"node":"n5","reasons":["no leader"],"members":[{"name":"n5"}]}`)
		case "/status":
			fmt.Fprint(w, withStandby)
		case "/members/needed":
			http.Error(w, `{"error":"no majority"}`, http.StatusConflict)
		default:
			fmt.Fprintf(w, `{"stage":"done","detail":%q}`, r.Method+" "+r.URL.Path+string(body))
		}
	}))
	defer server.Close()
	for _, tt := range []struct {
		flags string
		code  int
		want  string // expected prefix of the output
	}{
		{"--absent n3,n2,n9", 0, "DELETE /members/n2 DELETE /members/n9 DELETE /members/n3"},
		{"--absent n9 --present n1=a:1,n2=b:1,n3=c:1", 0, `POST /members{"name":"n3","peer":"c:1"} DELETE /members/n9`},
		{"--present n2=elsewhere:1", 0, `POST /members{"name":"n2","peer":"elsewhere:1"}`},
		{"--standby s2=t:1 --present n4=d:1", 0, `POST /members{"name":"n4","peer":"d:1"} POST /members{"name":"s2","peer":"t:1","standby":true}`},
		{"--standby s1=s:1,n2=b:1 --absent n9", 0, "DELETE /members/n9"},
		{"--present s1=s:1 --absent n9", 0, "DELETE /members/n9"},
		{"--standby s2", 2, `holdfast: member ensure: --standby "s2"`},
		{"--standby s2=t:1 --present s2=t:1", 2, `holdfast: member ensure: "s2" is in both --present and --standby`},
		{"--standby s2=t:1 --absent s2", 2, `holdfast: member ensure: "s2" is in both --standby and --absent`},
		{"--absent needed,n3", 1, "holdfast: no majority"},
		{"--absent n1 --wait 0s", 1, "holdfast: no ready member found"},
		{"", 2, "holdfast: member ensure: specify nodes"},
		{"--present n4", 2, `holdfast: member ensure: --present "n4"`},
		{"--absent n4=d:1", 2, `holdfast: member ensure: --absent "n4=d:1"`},
		{"--present n4=d:1 --absent n4", 2, `holdfast: member ensure: "n4" is in both`},
	} {
		var said strings.Builder
		line := fmt.Sprintf("member ensure %s --admin %[2]s/blank,%[2]s/unready,%[2]s", tt.flags, server.URL)
		code := Run(t.Context(), strings.Fields(line), nil, &said, &said)
		if got := strings.Join(strings.Fields(said.String()), " "); code != tt.code || !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: got exit %d, %q, want %d, %q", tt.flags, code, got, tt.code, tt.want)
		}
	}
}
