package cli

import (
	"strings"
	"testing"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

func TestVariablesOfKubernetesServices(t *testing.T) {
	for _, service := range []string{"HOLDFAST_", "HOLDFAST_ADMIN_"} {
		for name, value := range map[string]string{
			"SERVICE_HOST": "10.0.0.11", "SERVICE_PORT": "4566", "SERVICE_PORT_HTTP_API": "4566",
			"PORT": "tcp://10.0.0.11:4566", "PORT_4566_TCP": "tcp://10.0.0.11:4566",
			"PORT_4566_TCP_PROTO": "tcp", "PORT_4566_TCP_PORT": "4566", "PORT_4566_TCP_ADDR": "10.0.0.11",
		} {
			t.Setenv(service+name, value)
		}
	}
	t.Setenv("HOLDFAST_PEER_PORT", "4568") // a plausible name that a user might guess
	log := serve(t, t.TempDir()).log.String()
	if strings.Count(log, "environment variable ignored") != 1 || !strings.Contains(log, "HOLDFAST_PEER_PORT") {
		t.Errorf("want a warning of HOLDFAST_PEER_PORT only in:\n%s", log)
	}
}

func TestAdminVariableSetForClients(t *testing.T) {
	file := writeConfig(t, "admin: 127.0.0.1:7")
	for _, test := range []struct{ value, want, withFile string }{
		{"127.0.0.1:9", "127.0.0.1:9", "127.0.0.1:9"},
		{"http://127.0.0.1:9/", "127.0.0.1:9", "127.0.0.1:7"},
		{"http://[::1]:9", "[::1]:9", "127.0.0.1:7"},
		{"http://n2.test:9", "127.0.0.1:4567", "127.0.0.1:7"},
		{"http://127.0.0.1:8/,http://127.0.0.1:9/", "127.0.0.1:4567", "127.0.0.1:7"},
		{"127.0.0.1:8,127.0.0.1:9", "127.0.0.1:4567", "127.0.0.1:7"},
	} {
		t.Setenv("HOLDFAST_ADMIN", test.value)
		expectFlag(t, "admin", test.want)
		expectFlag(t, "admin", test.withFile, "--config", file)
		parser, g := newTestParser(t)
		if _, err := parser.Parse([]string{"status"}); err != nil || strings.Join(g.Status.Admin, ",") != test.value {
			t.Errorf("status: got %q, %v, want %s", g.Status.Admin, err, test.value)
		}
	}
}

func TestEmptyVariableIsNamed(t *testing.T) {
	for _, name := range []string{"HOLDFAST_CONFIG", "HOLDFAST_DATA", "HOLDFAST_LISTEN"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "")
			testenv.Contains(t, command(t, cmdutil.ExitUsage, "serve", "--print-config"), name+" is set to an empty value")
		})
	}
}

func TestCommandForOneNodeAsksTheFirstOfAList(t *testing.T) {
	admin := serve(t, t.TempDir()).Admin
	t.Setenv("HOLDFAST_ADMIN", admin+", "+admin+"/elsewhere")
	testenv.Contains(t, command(t, 0, "settings", "get", "region"), "us-east-1")
}
