package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

// The tests that run an ephemeral node as a separate process are in package holdfasttest.

func TestEphemeralRefusesWhatIsMeantToLast(t *testing.T) {
	t.Chdir(t.TempDir())
	clitest.WriteFile(t, "node.yaml", "data: mine\n")
	for _, test := range []struct{ env, args, want string }{
		{"", "--ephemeral --data mine", "--data (from the command line)"},
		{"", "--ephemeral --data ./holdfast-data", "--data (from the command line)"},
		{"", "--ephemeral --config node.yaml", "--data (from the config file)"},
		{"EPHEMERAL=1", "--data mine", "--ephemeral (from the environment)"},
		{"EPHEMERAL=1 DATA=mine", "", "--data (from the environment)"},
		{"", "--ephemeral --expect-data", "with --expect-data"},
		{"", "--ephemeral --backup-dir mine --backup-every 1h", "with --backup-dir"},
		{"", "--ephemeral --insecure-peers --cluster n1=127.0.0.1:1,n2=127.0.0.1:2", "with --cluster"},
	} {
		t.Run(test.env+" "+test.args, func(t *testing.T) {
			for variable := range strings.FieldsSeq(test.env) {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv("HOLDFAST_"+name, value)
			}
			var out strings.Builder
			code := Run(t.Context(), strings.Fields("serve --print-config "+test.args), nil, &out, &out)
			if code != cmdutil.ExitUsage || !strings.Contains(out.String(), test.want) {
				t.Errorf("got exit %d, %s; want %d, %s", code, &out, cmdutil.ExitUsage, test.want)
			}
		})
	}
}

func TestEphemeralDefaults(t *testing.T) {
	t.Setenv("HOLDFAST_DATA", t.TempDir())
	t.Setenv("HOLDFAST_ADMIN", "http://127.0.0.1:4567") // meant for CLI clients of another node
	type flags struct{ Data, Listen, Admin string }
	for args, want := range map[string]flags{
		"":                        {Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"},
		"--listen 127.0.0.1:4566": {Listen: "127.0.0.1:4566", Admin: "127.0.0.1:0"},
	} {
		var got flags
		err := json.Unmarshal([]byte(command(t, 0, strings.Fields("serve --ephemeral --print-config "+args)...)), &got)
		if err != nil || got != want {
			t.Errorf("%q: got %+v, %v, want %+v", args, got, err, want)
		}
	}
}
