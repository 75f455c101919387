// Package admintest runs a complete node with its admin port in virtual time, for the tests of the
// services' admin parts.
package admintest

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testbroker"
	"holdfast.internal/jepsen/manual/table"
	"holdfast.internal/sigv4"
	"holdfast.internal/trouble"
)

// Node is a running test node, with the credentials that sign requests to its admin port.
type Node struct {
	*testbroker.Broker
	T    *testing.T
	port *admin.Port
	key  sigv4.Credentials
}

// Run runs a test in a synctest bubble, against a Node whose requests are signed as the operator.
func Run(t *testing.T, test func(*Node)) { RunOf(t, services.All(), func(*cluster.Config) {}, test) }

// RunOf is like Run, but runs the given services and applies option to the node's configuration.
func RunOf(t *testing.T, all services.List, option func(*cluster.Config), test func(*Node)) {
	synctest.Test(t, func(t *testing.T) {
		b, err := testbroker.StartNodeOf(all, func(c *cluster.Config) { c.DiskReserve, c.Memory = -1, 1<<40 }, option) // the node has no disk, so suppress the disk-low finding
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = b.Close() }()
		root := sigv4.Credentials{ID: "root", Secret: "secret"}
		port := all.NewAdmin(b.Node, admin.Config{
			Node: b.Node, Metrics: admin.NewMetrics(), Logger: slog.New(slog.DiscardHandler), RootKey: root, MetricsQueues: 10,
			APIURL: func(string) string { return "" },
		})
		time.Sleep(5 * time.Second) // wait, in virtual time, for the node to become ready
		test(&Node{b, t, port, root})
	})
}

// Must fails the test immediately if err is not nil.
func (n *Node) Must(_ any, err error) {
	n.T.Helper()
	if err != nil {
		n.T.Fatal(err)
	}
}

// Expect sends a request such as "PUT /path BODY", and returns the response body. The text "STATUS BODY" must match
// every pattern, except that it must not match a pattern that begins with "!".
func (n *Node) Expect(line string, patterns ...string) string {
	n.T.Helper()
	method, rest, _ := strings.Cut(line, " ")
	path, body, _ := strings.Cut(rest, " ")
	request, response := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(body)), httptest.NewRecorder()
	request.Header.Set("Content-Type", "application/json")
	sigv4.Sign(request, []byte(body), n.key, n.Node.Settings().Region, admin.Service, time.UnixMilli(int64(n.Node.Now())))
	n.port.ServeHTTP(response, request)
	got := fmt.Sprint(response.Code, " ", response.Body)
	for _, pattern := range patterns {
		if text, negated := strings.CutPrefix(pattern, "!"); regexp.MustCompile(text).MatchString(got) == negated {
			n.T.Errorf("%.200s: got %.3000s, want %s", line, got, pattern)
		}
	}
	return response.Body.String()
}

// Decode sends a request, expects status 200, and decodes the JSON response into out.
func (n *Node) Decode(line string, out any) {
	n.T.Helper()
	n.Must(nil, json.Unmarshal([]byte(n.Expect(line, "^200 ")), out))
}

// ExpectFindings checks the node's findings, excluding advice, against want ("KIND SUBJECT-TYPE NAME"), and returns
// them.
func (n *Node) ExpectFindings(want ...string) []trouble.Finding {
	n.T.Helper()
	time.Sleep(time.Millisecond) // advance the clock, so that the cached findings are not reused
	var found trouble.Selection
	n.Decode("GET /trouble?fresh=true&only=trouble&nodes=false", &found)
	var got []string
	for _, f := range found.Findings {
		got = append(got, fmt.Sprint(f.Kind, " ", f.Subject.Type, " ", f.Subject.Name))
	}
	if !slices.Equal(got, want) {
		n.T.Fatalf("got the findings %q, want %q: %+v", got, want, found.Findings)
	}
	return found.Findings
}

// CheckMetricsTable checks that the named table in docs/metrics.md matches the metrics with that name as prefix.
func (n *Node) CheckMetricsTable(name string) {
	n.T.Helper()
	rows := [][]string{{"name", "type", "labels", "meaning"}}
	family := regexp.MustCompile(`# HELP (` + name + `_\w+) (.*)\n# TYPE \w+ (\w+)\n\w+(?:{(.*)})?`)
	for _, match := range family.FindAllStringSubmatch(n.Expect("GET /metrics"), -1) {
		labels := regexp.MustCompile(`="[^"]*"`).ReplaceAllString(match[4], "")
		rows = append(rows, []string{table.Code(match[1]), match[3], strings.ReplaceAll(labels, ",", ", "), match[2]})
	}
	table.Check(n.T, "../../../../docs/metrics.md", name, rows)
}

// User creates a user with the given policy statements, and returns a Node that signs requests as that user.
func (n *Node) User(name string, statements ...string) *Node {
	n.T.Helper()
	return n.UserOf(n.Account, name, statements...)
}

// UserOf is like User, but creates the user in the account with the given ID.
func (n *Node) UserOf(id, name string, statements ...string) *Node {
	n.T.Helper()
	account := "/accounts/" + id
	n.Expect(fmt.Sprintf(`PUT %s/policies/%s {"Version":"2012-10-17","Statement":[%s]}`, account, name, strings.Join(statements, ",")), "^200 ")
	var added admin.AddedUser
	n.Decode(fmt.Sprintf(`POST %s/users {"name":%q,"attach":[%[2]q],"key":true}`, account, name), &added)
	return &Node{n.Broker, n.T, n.port, sigv4.Credentials{ID: added.Key.ID, Secret: added.Key.Secret}}
}

// Statement returns a policy statement as JSON. effect is Allow or Deny.
func Statement(effect, action, resource string) string {
	return fmt.Sprintf(`{"Effect":%q,"Action":%q,"Resource":%q}`, effect, action, resource)
}
