package monitoring

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

const (
	rulesFile = "../../prometheus/rules.yaml"
	casesFile = "../../prometheus/rules_test.yaml"
)

func TestRules(t *testing.T) {
	for _, args := range [][]string{{"check", "rules", "--lint-fatal", rulesFile}, {"test", "rules", casesFile}} {
		if output, err := promtool(t, args...); err != nil {
			t.Errorf("%v: %v\n%s", args, err, output)
		}
	}
}

func TestChangedRulesFail(t *testing.T) {
	dir := t.TempDir()
	changed := strings.NewReplacer("> 10000", "> 9999", "14 * 86400", "13 * 86400", `{role=""}`, "").Replace(read(t, rulesFile))
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "rules.yaml"), []byte(changed), 0o600))
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "cases.yaml"), []byte(read(t, casesFile)), 0o600))
	output, err := promtool(t, "test", "rules", filepath.Join(dir, "cases.yaml"))
	for _, alert := range []string{"HoldfastMemberLags", "HoldfastCertificateExpires", "HoldfastDeliveriesFailed"} {
		if err == nil || !strings.Contains(output, alert) {
			t.Errorf("got %v, want %s to fail:\n%s", err, alert, output)
		}
	}
}

func TestEachRuleHasACaseAndAHeading(t *testing.T) {
	page, cases, all := read(t, "../../../docs/metrics.md"), read(t, casesFile), rules(t)
	for _, r := range all {
		if heading := fmt.Sprintf("### %s\n\n*Severity: %s. Fires after %s.*", r.Alert, r.Labels["severity"], r.For); !strings.Contains(page, heading) {
			t.Errorf("the page lacks %q", heading)
		}
		if r.Annotations["summary"] == "" || r.Annotations["runbook"] != "docs/metrics.md#"+strings.ToLower(r.Alert) {
			t.Errorf("%s: got %v, want a summary and a link to its heading", r.Alert, r.Annotations)
		}
		if !strings.Contains(cases, "name: "+r.Alert+"\n") {
			t.Errorf("%s has no case in %s", r.Alert, casesFile)
		}
	}
	if headings := strings.Count(page, "\n### "); headings != len(all) {
		t.Errorf("got %d headings for %d rules", headings, len(all))
	}
}

type rule struct {
	Alert, Expr, For    string
	Labels, Annotations map[string]string
}

func rules(t *testing.T) (all []rule) {
	var file struct{ Groups []struct{ Rules []rule } }
	testenv.Must(t, yaml.Unmarshal([]byte(read(t, rulesFile)), &file))
	for _, group := range file.Groups {
		all = append(all, group.Rules...)
	}
	return all
}

func promtool(t *testing.T, args ...string) (string, error) {
	testenv.RequireAll(t)
	output, err := exec.CommandContext(t.Context(), tool.Path(t, "promtool"), args...).CombinedOutput()
	return string(output), err
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	testenv.Must(t, err)
	return string(text)
}
