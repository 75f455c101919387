package cli

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/adminclient"
	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/sigv4"
)

// withoutCredentials hides the AWS credentials of the user running the test, and returns the directory that now holds
// the AWS configuration files.
func withoutCredentials(t *testing.T) string {
	directory := t.TempDir()
	setVariables(t, "AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY= AWS_PROFILE=")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(directory, "credentials"))
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(directory, "config"))
	return directory
}

func setVariables(t *testing.T, assignments string) {
	for assignment := range strings.FieldsSeq(assignments) {
		name, value, _ := strings.Cut(assignment, "=")
		t.Setenv(name, value)
	}
}

// serveGuarded starts a node whose admin port always requires authentication, while its API port is open. The test's
// commands use the node's root key.
func serveGuarded(t *testing.T) (s *served, directory string) {
	directory = withoutCredentials(t)
	secret := filepath.Join(directory, "root")
	t.Setenv("HOLDFAST_ROOT_ACCESS_KEY", strings.TrimSpace(command(t, 0, "key", "generate", "--secret-file", secret)))
	t.Setenv("HOLDFAST_ROOT_SECRET_KEY_FILE", secret)
	s = serve(t, t.TempDir(), "--admin-auth", "always", "--insecure")
	t.Setenv(cmdutil.AdminVariable, s.Admin)
	return s, directory
}

func TestAdminCredentials(t *testing.T) {
	free := serve(t, t.TempDir())
	_, directory := serveGuarded(t)
	command(t, 0, "user", "add", "ann", "--policy", "AdministratorAccess")
	key, token := command(t, 0, "key", "add", "ann"), command(t, 0, "token", "add", "--scope", "read", "--ttl", "30d")
	command(t, 0, "export")
	command(t, 0, "snapshot", "save", filepath.Join(directory, "backup"))
	t.Chdir(directory)
	clitest.WriteFile(t, "token", token)
	clitest.WriteFile(t, "credentials", "; mine\r\n[ann]\r\n"+strings.ReplaceAll(key, "=", " = "))
	clitest.WriteFile(t, "config", "[profile too]\ns3 =\n  use_dualstack_endpoint = true\n"+key+"[profile sso]\nsso_session = work\n")
	clitest.WriteFile(t, "default", "[default]\n"+key)
	clitest.WriteFile(t, "broken", "[default\n")
	t.Setenv("HOLDFAST_ROOT_ACCESS_KEY", "")
	for _, test := range []struct{ name, variables, refusal string }{
		{"key", key, ""},
		{"token before key", "AWS_ACCESS_KEY_ID=other HOLDFAST_TOKEN=" + token, ""},
		{"token file", "HOLDFAST_TOKEN_FILE=token", ""},
		{"profile", "AWS_PROFILE=ann", ""},
		{"profile in config", "AWS_PROFILE=too", ""},
		{"default profile", "AWS_SHARED_CREDENTIALS_FILE=default", ""},
		{"none", "", "set HOLDFAST_TOKEN"},
		{"key for AWS", "AWS_ACCESS_KEY_ID=ASIAOTHER AWS_SECRET_ACCESS_KEY=x AWS_SESSION_TOKEN=y", "AWS_ACCESS_KEY_ID: the access key is unknown"},
		{"wrong secret", key + "AWS_SECRET_ACCESS_KEY=x", "does not match"},
		{"half a key", "AWS_ACCESS_KEY_ID=other", "has no matching secret"},
		{"no header value", "AWS_ACCESS_KEY_ID=a\x01b AWS_SECRET_ACCESS_KEY=x", "unprintable"},
		{"profile without key", "AWS_PROFILE=sso", `no profile "sso"`},
		{"broken file", "AWS_PROFILE=ann AWS_SHARED_CREDENTIALS_FILE=broken", "read broken"},
		{"missing token file", "HOLDFAST_TOKEN_FILE=gone", "gone: no such file"},
	} {
		t.Run(test.name, func(t *testing.T) {
			setVariables(t, test.variables)
			command(t, 0, "settings", "get", "--admin", free.Admin)
			if test.refusal == "" {
				command(t, 0, "queue", "list")
			} else {
				checkSaid(t, command(t, cmdutil.ExitNo, "queue", "list"), test.refusal)
			}
		})
	}
}

func TestAdminClientCorrectsItsClock(t *testing.T) {
	setVariables(t, "AWS_ACCESS_KEY_ID=ann AWS_SECRET_ACCESS_KEY=secret")
	there := time.Now().Add(cmdutil.Year).UTC()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var s sigv4.Signature
		signed := sigv4.FromHTTP(r, body)
		w.Header().Set("Date", there.Format(http.TimeFormat))
		if s.Parse(signed) != nil || s.Verify(signed, sigv4.NewKey("secret"), sigv4.Expected{Service: admin.Service, Now: there}) != nil {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer node.Close()
	if err := adminclient.Call(t.Context(), http.MethodPut, node.URL+"/settings/purge-wait", strings.NewReader("1s"), timeout, nil); err != nil {
		t.Error(err)
	}
}

func TestRevocationEndsATail(t *testing.T) {
	s, _ := serveGuarded(t)
	queue, err := s.SQS.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("q")})
	if err != nil {
		t.Fatal(err)
	}
	keyOf := func(user string) string {
		command(t, 0, "user", "add", user, "--policy", "AdministratorAccess")
		return command(t, 0, "key", "add", user, "--key-id", user)
	}
	token := command(t, 0, "token", "add", "--scope", "read")
	for _, test := range []struct {
		variables, change string
		want              error
	}{
		{"HOLDFAST_TOKEN=" + token, "token remove " + token, io.EOF},
		{keyOf("ann"), "key disable ann", io.EOF},
		{keyOf("bob"), "policy detach AdministratorAccess bob", io.EOF},
		{keyOf("cyd"), "policy attach AmazonSNSFullAccess cyd", nil},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		setVariables(t, test.variables)
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, s.Admin+"/queues/000000000000/q/tail", nil)
		tail, err := adminclient.Send(request)
		if err != nil || tail.StatusCode != http.StatusOK {
			t.Fatalf("tail: %v, %v", tail, err)
		}
		setVariables(t, "HOLDFAST_TOKEN= AWS_ACCESS_KEY_ID=")
		command(t, 0, strings.Fields(test.change)...)
		if _, err := s.SQS.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: queue.QueueUrl, MessageBody: new("m")}); err != nil {
			t.Fatal(err)
		}
		if _, err := tail.Body.Read(make([]byte, 1)); !errors.Is(err, test.want) {
			t.Errorf("after %s: got %v, want %v", test.change, err, test.want)
		}
		cancel()
	}
}
