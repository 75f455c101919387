package jepsen_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

const retriedSends = 1000

// responseDropper is a round-robin proxy that drops the first response to each SDK call by closing the connection.
type responseDropper struct {
	t       *testing.T
	nodes   []caller
	halfway func() // called before the middle call's response is dropped

	turn, dropped atomic.Int64
	calls         sync.Map // invocation IDs whose first response has been dropped
}

func (p *responseDropper) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response, err := p.forward(r)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer response.Body.Close()
	if _, seen := p.calls.LoadOrStore(r.Header.Get("Amz-Sdk-Invocation-Id"), true); !seen {
		if p.dropped.Add(1) == retriedSends/2 {
			p.t.Logf("%.30s sends amz-sdk-request: %s", r.UserAgent(), r.Header.Get("Amz-Sdk-Request"))
			p.halfway()
		}
		panic(http.ErrAbortHandler)
	}
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	io.Copy(w, response.Body)
}

// forward sends r to a node. It tries another only if the connection is refused, when nothing can have arrived.
func (p *responseDropper) forward(r *http.Request) (response *http.Response, err error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	turn := int(p.turn.Add(1))
	for i := range p.nodes {
		node := p.nodes[(turn+i)%len(p.nodes)]
		post, _ := http.NewRequestWithContext(r.Context(), r.Method, node.endpoint, bytes.NewReader(body))
		post.Header = r.Header
		if response, err = node.client.Do(post); !errors.Is(err, syscall.ECONNREFUSED) {
			break
		}
	}
	return response, err
}

// The first response to every call is dropped, and the leader is killed halfway. All bodies are identical. The client
// is the Go SDK, or the command given after -args (see clients/run.sh retries).
func TestClusterStoresRetriedSendsOnce(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	c := startTrio(t, "--send-retry-window", "10m")
	_, err := callersOf(c.leader())[0].call(createRequest("q", object{"VisibilityTimeout": "3600"}))
	testenv.Must(t, err)
	dropper := &responseDropper{t: t, nodes: callersOf(c.Nodes()...), halfway: func() {
		leader, err := c.Leader(c.within(time.Minute))
		if err == nil {
			err = leader.Kill()
		}
		if err != nil {
			t.Error(err)
		}
	}}
	proxy := httptest.NewServer(dropper)
	defer proxy.Close()

	send := sendWithGo
	if flag.NArg() > 0 {
		send = sendWithCommand
	}
	acknowledged := send(t, proxy.URL)
	if dropped := dropper.dropped.Load(); dropped != retriedSends || len(acknowledged) != retriedSends {
		t.Fatalf("%d answers were dropped and %d sends acknowledged, want %d", dropped, len(acknowledged), retriedSends)
	}
	c.start()
	stored := receiveIDs(t, c.leader(), "q")
	slices.Sort(acknowledged)
	slices.Sort(stored)
	if !slices.Equal(stored, acknowledged) {
		t.Errorf("the %d messages in the queue are not the %d that were acknowledged", len(stored), len(acknowledged))
	}
	awaitEqualStates(t, c.Nodes()...)
}

// sendWithGo sends messages with the Go SDK and returns their IDs.
func sendWithGo(t *testing.T, endpoint string) []string {
	const senders = 20
	client := sqs.New(sqs.Options{
		BaseEndpoint: &endpoint, Region: "us-east-1", Credentials: credentials.NewStaticCredentialsProvider("any", "any", ""),
		Retryer: retry.NewStandard(func(o *retry.StandardOptions) {
			o.MaxAttempts, o.MaxBackoff, o.RateLimiter = 100, 10*time.Millisecond, ratelimit.None
			o.Retryables = append(o.Retryables, retry.IsErrorRetryableFunc(func(error) aws.Ternary { return aws.TrueTernary }))
		}),
	})
	ids := make([]string, retriedSends)
	var sending sync.WaitGroup
	for share := range slices.Chunk(ids, retriedSends/senders) {
		sending.Go(func() {
			for i := range share {
				sent, err := client.SendMessage(t.Context(), &sqs.SendMessageInput{QueueUrl: aws.String(queueURL + "q"), MessageBody: aws.String("same")})
				if err != nil {
					t.Error(err)
					return
				}
				share[i] = *sent.MessageId
			}
		})
	}
	sending.Wait()
	return ids
}

// sendWithCommand is like sendWithGo, but runs an external client that prints the message IDs.
func sendWithCommand(t *testing.T, endpoint string) []string {
	client := exec.CommandContext(t.Context(), flag.Arg(0), flag.Args()[1:]...)
	client.Args = append(client.Args, endpoint, endpoint+"/000000000000/q", strconv.Itoa(retriedSends))
	client.Env = []string{
		"AWS_REGION=us-east-1", "AWS_DEFAULT_REGION=us-east-1", "AWS_ACCESS_KEY_ID=any", "AWS_SECRET_ACCESS_KEY=any", "AWS_MAX_ATTEMPTS=10",
		"AWS_CONFIG_FILE=/dev/null", "AWS_SHARED_CREDENTIALS_FILE=/dev/null", "AWS_EC2_METADATA_DISABLED=true",
	}
	client.Stderr = os.Stderr
	printed, err := client.Output()
	testenv.Must(t, err)
	return strings.Fields(string(printed))
}

// receiveIDs receives until the queue has no visible messages, and returns the message IDs.
func receiveIDs(t *testing.T, n *fault.Node, queue string) (ids []string) {
	t.Helper()
	node := callersOf(n)[0]
	for {
		body, err := node.call(queueRequest("ReceiveMessage", queue, "MaxNumberOfMessages", 10))
		testenv.Must(t, err)
		var received struct{ Messages []struct{ MessageID string } }
		testenv.Must(t, json.Unmarshal(body, &received))
		if len(received.Messages) == 0 {
			return ids
		}
		for _, m := range received.Messages {
			ids = append(ids, m.MessageID)
		}
	}
}
