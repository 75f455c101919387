package workload

import (
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"holdfast.internal/jepsen/history"
)

func testEndpoint(t *testing.T, seed uint64) *endpoint {
	t.Helper()
	e, err := startEndpoint(&Env{
		Recorder: history.NewRecorder(io.Discard), Seed: seed, Prefix: "run",
		Listen: func() (net.Listener, error) { return net.Listen("tcp", "127.0.0.1:0") },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.close() })
	return e
}

// postTo makes one delivery attempt and returns the HTTP status, or 0 if there was no response.
func postTo(t *testing.T, e *endpoint, topic string, counter int) int {
	t.Helper()
	body := history.Body(history.Name{Run: "run", Counter: counter}, 50)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, e.url+"/failing", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("x-amz-sns-topic-arn", "arn:aws:sns:us-east-1:000000000000:"+topic)
	response, err := new(http.Transport).RoundTrip(request)
	if err != nil {
		return 0
	}
	_ = response.Body.Close()
	return response.StatusCode
}

func TestEndpointRespondsBySeedAndRecordsItsResponses(t *testing.T) {
	responses := func(seed uint64) (got []int) {
		e := testEndpoint(t, seed)
		for i := range 16 * (1 + endpointRetries) {
			got = append(got, postTo(t, e, "run-posts", i%16))
			if o := e.env.Recorder.Operations()[i]; o.Status != got[i] || o.Topic != "run-posts" || o.Subscription != "failing" {
				t.Fatalf("answered %d, recorded %+v", got[i], o)
			}
		}
		return got
	}
	first := responses(1)
	if !slices.Equal(first, responses(1)) || slices.Equal(first, responses(2)) {
		t.Error("the answers do not follow the seed")
	}
	for _, status := range []int{0, http.StatusOK, http.StatusTooManyRequests} {
		if !slices.Contains(first, status) {
			t.Errorf("no status %d among %v", status, first)
		}
	}
}

func TestFlappingPathIsUpForASecondOfEachPeriod(t *testing.T) {
	for now, up := range map[time.Duration]bool{flapPeriod - 1: false, flapPeriod: true, flapPeriod + time.Second: false, 2 * flapPeriod: true} {
		if got := scripts["flapping"](nil, now); slices.Contains(got, accept) != up {
			t.Errorf("at %s: got %+v, want up: %t", now, got, up)
		}
	}
}

func TestEndpointRelentsForTheDrain(t *testing.T) {
	e := testEndpoint(t, 1)
	e.relent()
	if status := postTo(t, e, "run-posts", 0); status != http.StatusOK {
		t.Errorf("status %d", status)
	}
}

func TestEndpointIgnoresOtherRuns(t *testing.T) {
	e := testEndpoint(t, 1)
	if status := postTo(t, e, "other-posts", 0); status != 0 || len(e.env.Recorder.Operations()) > 0 {
		t.Errorf("status %d, recorded %+v", status, e.env.Recorder.Operations())
	}
}
