package jepsen_test

import (
	"cmp"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

const versionDeclaration = "const StateVersion = "

// nextVersion lists source edits that give the current binary the next state version, following docs/extending.md. They
// add a field (the setting "tally"), change how sends are applied so that they increment it, and add a command kind
// that resets it.
var nextVersion = []struct{ file, after, insert string }{
	{"raftfsm/version.go", versionDeclaration, "1 + "},
	{"raftfsm/settings.go", "type Settings struct {\n", "Tally int\n"},
	{"raftfsm/settings.go", "s.ClusterID = f.Text(s.ClusterID)\n", "if f.Since(StateVersion) { s.Tally = f.Int(s.Tally) }\n"},
	{"raftfsm/setting_values.go", "var settingRows = []settingRow{", `
		{name: "tally", since: StateVersion, get: func(s *Settings) string { return strconv.Itoa(s.Tally) }},`},
	{"raftfsm/kinds.go", "type Result any\n", "type ResetTally struct{}\n"},
	{"raftfsm/kinds.go", "Commands: []fsm.Kind{", `
		fsm.KindOf(250, "ResetTally", func(_ *fields.Walk, c ResetTally) ResetTally { return c }).Since(StateVersion),`},
	{"raftfsm/apply.go", "applyCommand(o *Outcome, command *command) {", `
		switch s := *m.state.settings; command.value.(type) {
		case ResetTally:
			s.Tally = 0
			m.publish(s)
			return
		case sqs.SendMessageBatch:
			if s.Version >= StateVersion {
				s.Tally++
				m.publish(s)
			}
		}`},
	{"httpapi/admin/server.go", "mux, dryRuns := http.NewServeMux(), http.NewServeMux()", `
		mux.HandleFunc("POST /reset-tally", func(w http.ResponseWriter, r *http.Request) {
			if _, err := s.Node.Do(r.Context(), raftfsm.ResetTally{}); err != nil {
				s.refuseCondition(w, err)
			}
		})`},
}

// presentVersion returns the newest state version that the current source supports.
func presentVersion(t *testing.T) int {
	t.Helper()
	source, err := os.ReadFile("../raftfsm/version.go")
	testenv.Must(t, err)
	version, err := strconv.Atoi(between(source, versionDeclaration, "\n"))
	testenv.Must(t, err)
	return version
}

// nextVersionBinary builds the broker with the edits in nextVersion applied.
func nextVersionBinary(t *testing.T) (executable string) {
	t.Helper()
	dir := t.TempDir()
	replaced := map[string]string{}
	for i, edit := range nextVersion {
		path, err := filepath.Abs(filepath.Join("..", edit.file))
		testenv.Must(t, err)
		source, err := os.ReadFile(cmp.Or(replaced[path], path))
		testenv.Must(t, err)
		before, rest, found := strings.Cut(string(source), edit.after)
		if !found {
			t.Fatalf("%s has no %q any more: adapt nextVersion", edit.file, edit.after)
		}
		replaced[path] = filepath.Join(dir, strconv.Itoa(i)+".go")
		testenv.Must(t, os.WriteFile(replaced[path], []byte(before+edit.after+edit.insert+rest), 0o600))
	}
	replacements, err := json.Marshal(object{"Replace": replaced})
	testenv.Must(t, err)
	overlay := filepath.Join(dir, "overlay.json")
	testenv.Must(t, os.WriteFile(overlay, replacements, 0o600))
	executable, err = testenv.Broker(dir, "-overlay", overlay)
	testenv.Must(t, err)
	return executable
}

// tally returns the "tally" setting from a node that runs the next-version binary.
func tally(t *testing.T, n *fault.Node) int {
	t.Helper()
	_, said := command(t, n, "settings", "get", "tally", "--stale")
	count, err := strconv.Atoi(strings.TrimSpace(said))
	testenv.Must(t, err)
	return count
}

// resetTally asks a node that runs the next-version binary to propose the ResetTally command.
func resetTally(t *testing.T, n *fault.Node) response {
	t.Helper()
	a, err := caller{n.Admin() + "/reset-tally", http.DefaultClient}.do(request{})
	testenv.Must(t, err)
	return a
}
