package harnesscmd

import (
	"cmp"
	"os"
	"strings"

	"holdfast.internal/export/importer"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/jepsen"
)

// binaryFlags selects the holdfast binaries that the harness runs as nodes.
type binaryFlags struct {
	Binary      string `type:"existingfile" placeholder:"FILE" help:"The holdfast binary to test (default: the running binary)."`
	UpgradeFrom string `type:"existingfile" placeholder:"FILE" help:"An older holdfast binary, for the rolling-upgrade fault."`
}

// targetFlags selects the system under test: a binary, or an existing cluster.
type targetFlags struct {
	binaryFlags
	Endpoint  []string `placeholder:"URL" help:"API endpoints or load balancer of an existing cluster. The harness then starts no nodes."`
	Region    string   `placeholder:"NAME" help:"Region for request signing (default: AWS_REGION, or us-east-1)."`
	AccessKey string   `placeholder:"ID" help:"Access key ID for request signing (default: AWS_ACCESS_KEY_ID)."`
	SecretKey string   `placeholder:"SECRET" help:"Secret access key. Prefer AWS_SECRET_ACCESS_KEY, because other users of the machine can see flags."`
}

func (f *targetFlags) target() (jepsen.Target, error) {
	t := jepsen.Target{Binary: f.Binary, UpgradeFrom: f.UpgradeFrom}
	if len(f.Endpoint) == 0 {
		return t, nil
	}
	for _, text := range f.Endpoint {
		if strings.Contains(text, "@") {
			return t, cmdutil.UsageError("--endpoint must not contain a password, because it is written to reports; use --access-key and --secret-key")
		}
		endpoint, err := importer.ParseEndpoint(text)
		if err != nil {
			return t, cmdutil.UsageError("--endpoint %w", err)
		}
		t.Endpoints = append(t.Endpoints, strings.TrimRight(endpoint, "/"))
	}
	t.Region = cmp.Or(f.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
	t.AccessKey = cmp.Or(f.AccessKey, os.Getenv("AWS_ACCESS_KEY_ID"))
	t.SecretKey = cmp.Or(f.SecretKey, os.Getenv("AWS_SECRET_ACCESS_KEY"))
	if f.AccessKey == "" { // AWS_SESSION_TOKEN is valid only with the access key from the environment
		t.SessionToken = os.Getenv("AWS_SESSION_TOKEN")
	}
	return t, nil
}

// targetWords returns the command-line flags that select t again, without its credentials.
func targetWords(t jepsen.Target) string {
	var words strings.Builder
	for _, flag := range []struct{ name, value string }{
		{"binary", t.Binary}, {"upgrade-from", t.UpgradeFrom}, {"endpoint", strings.Join(t.Endpoints, ",")}, {"region", t.Region},
	} {
		if flag.value != "" {
			words.WriteString(" --" + flag.name + " " + cmdutil.ShellQuote(flag.value))
		}
	}
	return words.String()
}
