//go:build !race

package httpapi_test

import (
	"bufio"
	"math"
	"runtime"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi"
)

// allocations returns the average allocations per call of f. It takes the lowest of several rounds, because other
// goroutines and emptied pools can only inflate the result.
func allocations(f func()) (objects, bytes uint64) {
	const rounds, calls = 10, 32
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	objects, bytes = math.MaxUint64, math.MaxUint64
	var before, after runtime.MemStats
	for range rounds {
		runtime.ReadMemStats(&before)
		for range calls {
			f()
		}
		runtime.ReadMemStats(&after)
		objects, bytes = min(objects, after.Mallocs-before.Mallocs), min(bytes, after.TotalAlloc-before.TotalAlloc)
	}
	return objects / calls, bytes / calls
}

// A request allocates only a few small objects (including those of idleBroker), and nothing for message bodies.
func TestAllocationsOfRequests(t *testing.T) {
	for _, test := range []struct {
		name    string
		request func(body string) *fasthttp.Request
		objects uint64
	}{
		{"SendMessage", benchSend, 6},
		{"SendMessageBatch", benchBatch, 11},
		{"Publish", benchPublish, 15},
		{"ReceiveMessage", func(string) *fasthttp.Request { return jsonRequest("ReceiveMessage", `{`+benchURL+`}`) }, 3},
	} {
		t.Run(test.name, func(t *testing.T) {
			measure := func(size int) (objects, bytes uint64) {
				body := strings.Repeat("x", size)
				return allocations(repeatable(t, newIdleBroker(body), test.request(body)))
			}
			_, small := measure(16)
			objects, large := measure(4096)
			if large > small+64 {
				t.Errorf("got %d bytes allocated for bodies of 4 KiB, want the %d of short ones", large, small)
			}
			if objects > test.objects {
				t.Errorf("got %d allocations, want at most %d", objects, test.objects)
			}
		})
	}
}

func TestBuffersOfBatchesAreReused(t *testing.T) {
	body := strings.Repeat("x", 4096)
	e := serveBroker(t, newStateBroker(), newIdleBroker(body), httpapi.Config{})
	client := e.dial(false)
	defer client.Close()
	responses := bufio.NewReader(client)
	var response fasthttp.Response
	for _, request := range []*fasthttp.Request{benchBatch(body), jsonRequest("ReceiveMessage", `{`+benchURL+`,"MaxNumberOfMessages":10}`)} {
		text := []byte(request.String())
		_, bytes := allocations(func() {
			client.Write(text)
			if err := response.Read(responses); err != nil || response.StatusCode() != 200 {
				t.Fatalf("got %v, %s", err, &response)
			}
		})
		if bytes > 5*4096 {
			t.Errorf("%s: got %d bytes allocated for 40 KiB of messages", request.Header.Peek("X-Amz-Target"), bytes)
		}
	}
}
