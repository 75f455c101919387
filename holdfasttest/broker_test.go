package holdfasttest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/holdfasttest"
	"holdfast.internal/internal/testutil/testenv"
)

func TestMain(m *testing.M) {
	if err := buildAndRun(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func buildAndRun(m *testing.M) error {
	dir, err := os.MkdirTemp("", "holdfasttest-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary, err := testenv.Broker(dir)
	if err != nil {
		return err
	}
	os.Setenv("HOLDFAST_BIN", binary)
	m.Run()
	return nil
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

func TestEachBrokerIsItsOwn(t *testing.T) {
	t.Setenv("HOLDFAST_EXPECT_DATA", "true") // meant for the user's own node; test brokers must ignore it
	first, second := holdfasttest.Start(t, "--region", "eu-west-1"), holdfasttest.Start(t)
	if first.Config.Region != "eu-west-1" || second.Config.Region != "us-east-1" {
		t.Errorf("got regions %q and %q", first.Config.Region, second.Config.Region)
	}
	_, err := sns.NewFromConfig(first.Config).CreateTopic(t.Context(), &sns.CreateTopicInput{Name: new("news")})
	testenv.Must(t, err)
	for broker, want := range map[*holdfasttest.Broker]int{first: 1, second: 0} {
		list, err := sns.NewFromConfig(broker.Config).ListTopics(t.Context(), nil)
		testenv.Must(t, err)
		if len(list.Topics) != want {
			t.Errorf("%s: got %d topics, want %d", broker.Config.Region, len(list.Topics), want)
		}
	}
}

func TestMessageOutlastsASnapshot(t *testing.T) {
	broker := holdfasttest.Start(t)
	client := sqs.NewFromConfig(broker.Config)
	queue, err := client.CreateQueue(t.Context(), &sqs.CreateQueueInput{QueueName: new("orders")})
	testenv.Must(t, err)
	_, err = client.SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: queue.QueueUrl, MessageBody: new("one")})
	testenv.Must(t, err)
	save := exec.Command(os.Getenv("HOLDFAST_BIN"), "snapshot", "save", filepath.Join(t.TempDir(), "backup"), "--admin", broker.AdminURL)
	if output, err := save.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	got, err := client.ReceiveMessage(t.Context(), &sqs.ReceiveMessageInput{QueueUrl: queue.QueueUrl})
	testenv.Must(t, err)
	if len(got.Messages) != 1 || *got.Messages[0].Body != "one" {
		t.Errorf("got %v, want the message", got.Messages)
	}
}

// failInChild runs body as a test in a child process, checks that the test fails, and returns its output.
func failInChild(t *testing.T, body func()) string {
	t.Helper()
	if os.Getenv("IN_CHILD") != "" {
		body()
		t.SkipNow()
	}
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "IN_CHILD=1", "TMPDIR="+t.TempDir())
	output, err := child.CombinedOutput()
	if err == nil {
		t.Fatalf("the test has passed:\n%s", output)
	}
	return string(output)
}

func TestWrongFlagIsTold(t *testing.T) {
	if got := failInChild(t, func() { holdfasttest.Start(t, "--colour") }); !strings.Contains(got, "unknown flag --colour") {
		t.Errorf("got %s, want the broker's complaint", got)
	}
}

func TestBrokerEndsWithACrashedTest(t *testing.T) {
	portFile := failInChild(t, func() {
		path := filepath.Join(t.TempDir(), "port")
		holdfasttest.Start(t, "--port-file", path)
		_, err := os.Stat(path)
		testenv.Must(t, err)
		fmt.Print(path)
		os.Exit(1)
	})
	if !filepath.IsAbs(portFile) {
		t.Fatal(portFile)
	}
	await(t, "the end of the broker", func() bool {
		_, err := os.Stat(portFile)
		return os.IsNotExist(err)
	})
}
