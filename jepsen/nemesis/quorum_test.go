package nemesis

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"

	"holdfast.internal/internal/testutil/testenv"
)

func TestAwaitCommit(t *testing.T) {
	errNoLeader := errors.New("no leader")
	// failUntil fails until the given time. Its first failure takes as long as stall.
	failUntil := func(until, stall time.Duration) func(context.Context, time.Time) error {
		return func(_ context.Context, start time.Time) error {
			if time.Since(start) >= until {
				return nil
			}
			time.Sleep(stall - time.Since(start))
			return errNoLeader
		}
	}
	for name, test := range map[string]struct {
		write func(ctx context.Context, start time.Time) error
		want  error
	}{
		"commits in time":  {failUntil(commitBound-time.Second, 0), nil},
		"commits too late": {failUntil(commitBound+time.Second, 0), ErrNoCommit},
		"harness stalled":  {failUntil(time.Hour+time.Second, time.Hour), nil},
		"never responds":   {func(ctx context.Context, _ time.Time) error { <-ctx.Done(); return ctx.Err() }, ErrNoCommit},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				if err := awaitCommit(t.Context(), func(ctx context.Context) error { return test.write(ctx, start) }); !errors.Is(err, test.want) {
					t.Errorf("got %v, want %v", err, test.want)
				}
			})
		})
	}
}

func TestInterruptedWaitForCommitIsNoViolation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := awaitCommit(ctx, context.Context.Err); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want it canceled", err)
	}
}

func TestNodeThatFailsOnlySendsHasNotCommitted(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Amz-Target") == "AmazonSQS.SendMessage" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		io.WriteString(w, "{}")
	}))
	defer server.Close()
	client := sqs.New(sqs.Options{BaseEndpoint: &server.URL, Region: "us-east-1", RetryMaxAttempts: 1})
	if err := (ballast{client, &server.URL}).commit(t.Context()); err == nil {
		t.Error("got a commit, want an error")
	}
}

func TestQuorumCheckFailsIfTheMajorityIsPartitioned(t *testing.T) {
	testenv.RequireLong(t)
	c := start(t, options(t, Loopback))
	n := c.Nodes()
	in := &injection{Cluster: c, target: n[0]}
	testenv.Must(t, n[2].Kill())
	testenv.Must(t, in.expectCommit(t.Context(), n[1]))
	in.setPeerLinks(severed, severed)
	if err := in.expectCommit(t.Context(), n[1]); !errors.Is(err, ErrNoCommit) {
		t.Errorf("got %v, want %v", err, ErrNoCommit)
	}
}

// These faults need their own test: the ci profile omits them, and TestEveryFault runs only with the long tests.
func TestQuorumAndRestoreFaultsPass(t *testing.T) {
	testenv.RequireAll(t)
	o := options(t, Loopback)
	var last Event
	o.OnFault = func(e Event) { last = e }
	c := start(t, o)
	for _, s := range []Step{{Fault: "quorum-kill", Role: Majority}, {Fault: "quorum-members", Role: Leader}, {Fault: "restore", Role: Follower}} {
		testenv.Must(t, c.Execute(t.Context(), s))
		if last.Missed {
			t.Errorf("%s had no effect: %s", s.Fault, last.Detail)
		}
	}
}
