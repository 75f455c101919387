package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
)

const testRootSecret = "the-secret-of-the-root"

// rootKeyArgs writes content to a secret file, and returns the flags that configure it as the root key.
func rootKeyArgs(t *testing.T, id, content string) []string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "root.secret")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return []string{"--root-access-key", id, "--root-secret-key-file", file}
}

// listAs calls ListQueues with the given key, and expects the error code, or success if code is empty.
func (s *served) listAs(id, secret, code string) {
	s.t.Helper()
	// Use a new client, because the SDK caches the signing key by key ID even when the secret changes.
	client := sqs.New(sqs.Options{Region: "us-east-1", BaseEndpoint: &s.API, Credentials: credentials.NewStaticCredentialsProvider(id, secret, "")})
	_, err := client.ListQueues(s.t.Context(), &sqs.ListQueuesInput{})
	if (err == nil) != (code == "") || err != nil && !strings.Contains(err.Error(), code) {
		s.t.Errorf("key %s: got %v, want code %q", id, err, code)
	}
}

func checkSaid(t *testing.T, said string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(said, text) {
			t.Errorf("got %q, want %q in it", said, text)
		}
	}
}

func TestCase58RootKey(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s := serve(t, data, rootKeyArgs(t, "first", "\ufeff"+testRootSecret+" \r\n")...)
	s.listAs("first", testRootSecret, "")
	s.listAs("any", "any", "InvalidClientTokenId")
	s.stop()

	checkSaid(t, command(t, cmdutil.ExitUsage, "serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0"),
		"no user and no root key", "holdfast key generate")

	s = serve(t, data, append(rootKeyArgs(t, "second", testRootSecret+"2"), "--insecure")...) // --insecure must not disable authentication
	s.listAs("first", testRootSecret, "InvalidClientTokenId")
	s.listAs("second", testRootSecret, "SignatureDoesNotMatch")
	s.listAs("second", testRootSecret+"2", "")
}

func TestRootKeyFlags(t *testing.T) {
	for text, args := range map[string][]string{
		"used together":             {"--root-access-key", "root"},
		"no such file":              {"--root-access-key", "root", "--root-secret-key-file", filepath.Join(t.TempDir(), "none")},
		"not a 12-digit account ID": rootKeyArgs(t, "111111111111", testRootSecret),
		"16 to 128":                 rootKeyArgs(t, "root", ""),
		"only the secret":           rootKeyArgs(t, "root", "root\n"+testRootSecret),
	} {
		checkSaid(t, command(t, cmdutil.ExitUsage, append([]string{"serve", "--print-config"}, args...)...), text)
	}
	args := append([]string{"serve", "--print-config", "--listen", ":4566"}, rootKeyArgs(t, "root", testRootSecret)...)
	if said := command(t, 0, args...); strings.Contains(said, testRootSecret) {
		t.Errorf("the secret is printed: %s", said)
	}
}

// serveAsRoot starts a node that enforces access control, and puts its root key in the AWS environment variables.
func serveAsRoot(t *testing.T) *served {
	clitest.SetAWSKey(t, testRootSecret)
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	t.Setenv("AWS_REGION", "us-east-1")
	return serve(t, t.TempDir(), rootKeyArgs(t, "root", testRootSecret)...)
}
