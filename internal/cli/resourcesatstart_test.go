package cli

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/cli/clitest"
	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/testutil/testenv"
)

// rejectedFile is a well-formed resources file that subscribes a function that is not configured.
const rejectedFile = ordersFile + `  calls:
    subscriptions: [{protocol: lambda, endpoint: "arn:aws:lambda:us-east-1:000000000000:function:missing"}]
`

// awaitPage polls a URL until the response contains the text.
func awaitPage(t *testing.T, url, text string) {
	t.Helper()
	var body []byte
	for deadline := time.Now().Add(time.Minute); !strings.Contains(string(body), text); time.Sleep(5 * time.Millisecond) {
		response, err := http.Get(url)
		if err != nil || time.Now().After(deadline) {
			t.Fatalf("GET %s: got %s, %v, want %s", url, body, err, text)
		}
		body, _ = io.ReadAll(response.Body)
		response.Body.Close()
	}
}

func TestNodeServesItsResourcesFromTheFirstRequest(t *testing.T) {
	clitest.SetAWSKey(t, testRootSecret)
	t.Setenv("AWS_ACCESS_KEY_ID", "root")
	s := serve(t, t.TempDir(), append(rootKeyArgs(t, "root", testRootSecret), "--resources", resourcesFile(t, ordersFile))...)
	checkSaid(t, get(t, http.DefaultClient, s.API+"/_localstack/init/ready", http.StatusOK), `"completed": true`, `"state": "SUCCESSFUL"`)
	checkSaid(t, get(t, http.DefaultClient, s.API+"/_localstack/health", http.StatusOK), `"sqs": "available"`, `"sns": "available"`, `"events": "available"`)
	s.expectDelivery("events", "orders")
}

// A pipe, as in --resources <(envsubst < FILE), is empty when it is read again.
func TestResourcesFromAPipe(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	io.WriteString(w, ordersFile)
	w.Close()
	s := serve(t, t.TempDir(), "--resources", fmt.Sprint("/dev/fd/", r.Fd()))
	s.expectApply(ordersFile, "0 created, 0 updated, 4 unchanged\n")
}

func TestLocalStackChecksWithoutAResourcesFile(t *testing.T) {
	s := serve(t, t.TempDir())
	checkSaid(t, get(t, http.DefaultClient, s.API+"/_localstack/init/ready", http.StatusOK), `{"completed": true, "scripts": []}`)
}

func TestNewClusterIsNotReadyUntilItsResourcesExist(t *testing.T) {
	checkSaid(t, command(t, cmdutil.ExitUsage, "serve", "--ephemeral", "--resources", resourcesFile(t, "queues: 1")), "line 1: queues")
	checkSaid(t, command(t, cmdutil.ExitNo, "serve", "--ephemeral", "--resources", resourcesFile(t, rejectedFile)), "line 8: subscription calls")

	path := resourcesFile(t, rejectedFile)
	s := serve(t, t.TempDir(), "--resources", path)
	checkSaid(t, get(t, http.DefaultClient, s.API+"/health/ready", http.StatusServiceUnavailable), "resources file")
	checkSaid(t, get(t, http.DefaultClient, s.API+"/_localstack/init/ready", http.StatusServiceUnavailable), `"completed": false`, `"ERROR"`)
	checkSaid(t, get(t, http.DefaultClient, s.API+"/_localstack/health", http.StatusServiceUnavailable), `"sqs": "starting"`)
	get(t, http.DefaultClient, s.API+"/health/live", http.StatusOK)
	command(t, cmdutil.ExitNo, "status", "--ready", "--admin", s.Admin)
	checkSaid(t, command(t, cmdutil.ExitNo, "doctor", "--admin", s.Admin), "resource-rejected", "line 8")

	// The retry covers only the rejected resource, so it does not undo this change.
	s.apply(0, "queues: {orders: {VisibilityTimeout: 7}}")
	command(t, 0, "settings", "set", "lambda", "missing="+s.API, "--admin", s.Admin)
	awaitPage(t, s.API+"/health/ready", `"ready":true`)
	checkSaid(t, s.apply(0, rejectedFile, "--dry-run"), `VisibilityTimeout "7" -> "60"`, "0 to create, 1 to update")
}

func TestLaterStartServesDespiteItsResourcesFile(t *testing.T) {
	for name, text := range map[string]string{"rejected": rejectedFile, "invalid": ordersFile + "\n  bad name: {}"} {
		t.Run(name, func(t *testing.T) {
			data, path := t.TempDir(), resourcesFile(t, ordersFile)
			serve(t, data, "--resources", path).stop()
			clitest.WriteFile(t, path, text)
			s := serve(t, data, "--resources", path)
			get(t, http.DefaultClient, s.API+"/health/ready", http.StatusOK)
			s.expectDelivery("events", "orders")
			checkSaid(t, command(t, cmdutil.ExitNo, "doctor", "--admin", s.Admin), "warning: node n1: resource-rejected", "line 8")
			checkSaid(t, s.log.String(), map[string]string{"rejected": "cannot apply part of", "invalid": "none of it is applied"}[name])

			clitest.WriteFile(t, path, strings.Replace(ordersFile, "60", "61", 1))
			awaitPage(t, s.API+"/_localstack/init/ready", "SUCCESSFUL")
			checkSaid(t, s.apply(0, ordersFile, "--dry-run"), `VisibilityTimeout "61" -> "60"`)
		})
	}
}

func TestValuesOfTheResourcesFileAreLoggedOnlyAtLevelDebug(t *testing.T) {
	data, invalid := t.TempDir(), resourcesFile(t, "queues:\n  orders: {VisibilityTimeout: hunter2}")
	exit := func(level string) string {
		return command(t, cmdutil.ExitUsage, "serve", "--data", data, "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--log-level", level, "--resources", invalid)
	}
	checkSaid(t, exit("debug"), "line 2", "hunter2")
	log := exit("info")

	serve(t, data, "--resources", resourcesFile(t, "queues: {tagged: {}}")).stop()
	changed := strings.NewReplacer("missing", "hunter2", "queues:\n", "queues:\n  tagged: {tags: {token: hunter2}}\n").Replace(rejectedFile)
	s := serve(t, data, "--resources", resourcesFile(t, changed))
	s.stop()
	log += s.log.String()
	checkSaid(t, log, "line 2", "line 9", "update queue tagged: tags.token")
	if strings.Contains(log, "hunter2") {
		t.Errorf("the log has a value of the file:\n%s", log)
	}
}

func TestNodesThatStartTogetherApplyTheSameFile(t *testing.T) {
	testenv.RequireAll(t)
	const queues = 100
	text := "queues:\n  dlq: {InFlightLimit: 10}\n" // InFlightLimit needs a newer state version than a cluster starts with
	subscriptions := "topics:\n  events:\n    subscriptions:\n"
	for i := range queues {
		text += fmt.Sprintf("  q%d: {deadLetter: {queue: dlq, maxReceiveCount: 5}}\n", i)
		subscriptions += fmt.Sprintf("      - {queue: q%d, RawMessageDelivery: true}\n", i)
	}
	text += subscriptions
	members := freeMembers(t, 3)
	var nodes []*served
	for i := range members {
		nodes = append(nodes, serve(t, t.TempDir(), "--node", fmt.Sprint("n", i), "--cluster", strings.Join(members, ","), "--insecure-peers",
			"--queue-policies", "enforce", "--resources", resourcesFile(t, text)))
	}
	for _, s := range nodes {
		awaitPage(t, s.API+"/health/ready", `"ready":true`)
		s.expectApply(text, fmt.Sprintf("dry run: 0 to create, 0 to update, %d unchanged\n", 2*queues+2), "--dry-run")
		if strings.Contains(s.log.String(), "will retry") {
			t.Errorf("a node has logged a rejection:\n%s", s.log)
		}
	}
	nodes[0].expectDelivery("events", "q99")
}

func TestNodeThatJoinsServesDespiteARejectedResource(t *testing.T) {
	testenv.RequireAll(t)
	members := freeMembers(t, 2)
	flags := []string{"--cluster", strings.Join(members, ","), "--founder", "n0", "--insecure-peers"}
	first := serve(t, t.TempDir(), append(flags, "--node", "n0")...)
	second := serve(t, t.TempDir(), append(flags, "--node", "n1", "--resources", resourcesFile(t, rejectedFile))...)
	awaitPage(t, first.API+"/health/ready", `"ready":true`)
	command(t, 0, "member", "add", members[1], "--admin", first.Admin)
	awaitPage(t, second.API+"/health/ready", `"ready":true`)
	checkSaid(t, get(t, http.DefaultClient, second.Admin+"/status", http.StatusOK), `"resource_errors":["line 8: `)
}

// freeMembers lists the nodes n0, n1 and so on, with peer ports that were free a moment ago.
func freeMembers(t *testing.T, count int) (members []string) {
	for i := range count {
		port, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, fmt.Sprintf("n%d=%s", i, port.Addr()))
		defer port.Close()
	}
	return members
}
