package jepsen_test

import (
	"fmt"
	"net"
	"net/http"
	"path"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
)

// misbehave is an HTTP handler that fails in the way named by the last element of the request path.
func misbehave(w http.ResponseWriter, r *http.Request) {
	switch way := path.Base(r.URL.Path); way {
	case "hang":
		<-r.Context().Done()
	case "slow":
		time.Sleep(time.Second)
	case "reset":
		conn, _, _ := http.NewResponseController(w).Hijack()
		conn.(*net.TCPConn).SetLinger(0)
		conn.Close()
	case "drip":
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		for _, err := fmt.Fprint(conn, "HTTP/1.1 200 OK\r\nA: "); err == nil; _, err = fmt.Fprint(conn, "a") {
			time.Sleep(200 * time.Millisecond)
		}
	case "gibibyte":
		w.Header().Set("Content-Length", strconv.Itoa(1<<30))
		part := make([]byte, 32<<10)
		for err := error(nil); err == nil; {
			_, err = w.Write(part)
		}
	default:
		status, _ := strconv.Atoi(way)
		w.Header().Set("Location", "/elsewhere/200")
		w.WriteHeader(status)
	}
}

// Endpoints that fail in various ways must not block the topic's healthy endpoints, fail any publish, or use much of
// the node's memory.
func TestBadEndpointsBesideHealthyOnes(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	const healthy, pause = 4, 20 * time.Millisecond
	// The short run has no effective timeout, so a delivery blocked behind a hanging attempt would never arrive.
	publishes, timeout := 80, "15m"
	if testenv.Long() {
		publishes, timeout = 3000, "15s"
	}
	epoch, arrivals := time.Now(), make(chan time.Duration, 2*healthy*publishes)
	good := startWebhook(t, func(_ http.ResponseWriter, _ *http.Request, e envelope) {
		sent, _ := time.ParseDuration(e.Message)
		arrivals <- time.Since(epoch) - sent
	})
	var called sync.Map
	var posts atomic.Int64
	bad := startWebhook(t, func(w http.ResponseWriter, r *http.Request, _ envelope) {
		called.Store(r.URL.Path, true)
		posts.Add(1)
		misbehave(w, r)
	})
	node := startNode(t, "--sns-http-timeout", timeout)
	b := callersOf(node)[0]
	p99 := func() time.Duration {
		tick := time.Tick(pause)
		for range publishes {
			<-tick
			_, err := publishText(b, "t", time.Since(epoch).String())
			testenv.Must(t, err)
		}
		latencies := make([]time.Duration, healthy*publishes)
		awaitTrue(t, "every copy for the healthy endpoints", func() bool { return len(arrivals) >= len(latencies) })
		for i := range latencies {
			latencies[i] = <-arrivals
		}
		slices.Sort(latencies)
		return latencies[len(latencies)*99/100]
	}

	for i := range healthy {
		good.subscribe(t, b, "t", fmt.Sprint("/", i), fourPhases)
	}
	alone := p99()
	ways := append(slices.Repeat([]string{"hang"}, 33), "slow", "reset", "drip", "gibibyte", "429", "500", "404", "301")
	for i, way := range ways {
		bad.subscribe(t, b, "t", fmt.Sprint("/", i, "/", way), fourPhases)
	}
	beside := p99()
	awaitTrue(t, "a call of each bad endpoint, and of no other", func() bool { return count(&called) == len(ways) })

	memory := sumMetric(t, "process_resident_memory_bytes", node) / (1 << 20)
	t.Logf("p99 %v alone, %v beside %d posts to bad endpoints; %.0f MiB resident", alone, beside, posts.Load(), memory)
	if runtime.GOOS == "linux" && (memory == 0 || memory > 512) { // macOS does not report resident memory
		t.Errorf("got %.0f MiB resident, want at most 512", memory)
	}
}
