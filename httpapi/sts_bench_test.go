package httpapi_test

import (
	"bufio"
	"bytes"
	"net"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/internal/testutil/testenv"
)

// sender returns a function that parses and serves the same signed SendMessage of 1 KiB, without a connection.
func (a actor) sender() func() {
	t := a.w.t
	var raw bytes.Buffer
	testenv.Must(t, a.request(sqsJSON, "SendMessage", `{"QueueUrl":"`+worldQueue+`","MessageBody":"`+strings.Repeat("x", 1024)+`"}`).Write(&raw))
	var ctx fasthttp.RequestCtx
	ctx.Init(new(fasthttp.Request), &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, nil)
	ctx.Response.KeepBodyBuffer = true
	source := new(bytes.Reader)
	buffered := bufio.NewReader(source)
	return func() {
		source.Reset(raw.Bytes())
		buffered.Reset(source)
		ctx.Response.Reset()
		if err := ctx.Request.Read(buffered); err != nil {
			t.Error(err)
		}
		if a.w.server.Handle(&ctx); ctx.Response.StatusCode() != 200 {
			t.Errorf("got %s", &ctx.Response)
		}
	}
}

func processCPU(tb testing.TB) time.Duration {
	var usage syscall.Rusage
	testenv.Must(tb, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkSendWithSession compares the CPU time of sends with session credentials and with an access key, on an
// in-memory node. Sockets and disks would add the same cost to both, so the ratio is an upper bound. An iteration is one
// round of each, and the ratio is the median of the iterations, which garbage collections do not distort.
func BenchmarkSendWithSession(b *testing.B) {
	const clients, sends = 16, 32
	w := newWorld(b)
	w.addAssumableRole()
	var senders [2][]func()
	for kind, a := range []actor{w.full, w.root.assume()} {
		for range clients {
			senders[kind] = append(senders[kind], a.sender())
		}
	}
	var total [2]time.Duration
	var ratios []float64
	for b.Loop() {
		var spent [2]time.Duration
		for i := range senders {
			kind := (i + len(ratios)) % 2 // take turns going first
			var running sync.WaitGroup
			before := processCPU(b)
			for _, send := range senders[kind] {
				running.Go(func() {
					for range sends {
						send()
					}
				})
			}
			running.Wait()
			spent[kind] = processCPU(b) - before
			total[kind] += spent[kind]
		}
		ratios = append(ratios, float64(spent[1])/float64(spent[0]))
	}
	slices.Sort(ratios)
	count := float64(len(ratios) * clients * sends)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(total[0])/count, "key-cpu-ns/send")
	b.ReportMetric(float64(total[1])/count, "session-cpu-ns/send")
	b.ReportMetric(ratios[len(ratios)/2], "session/key")
}
