package workload

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"time"
)

// reply describes how the endpoint responds to one delivery attempt.
type reply struct {
	manner string
	delay  time.Duration // time to wait before responding
	status int           // HTTP status code; 0 resets the connection instead
	pause  time.Duration // pause after each byte of the response header
	length int           // length of the response body in bytes
}

var (
	accept = reply{status: http.StatusOK}
	hangUp = reply{manner: "resets the connection"}

	retryableReplies = []reply{{status: http.StatusInternalServerError}, {status: http.StatusServiceUnavailable}, {status: http.StatusTooManyRequests}, hangUp}
	finalReplies     = []reply{{status: http.StatusBadRequest}, {status: http.StatusNotFound}, {status: http.StatusMovedPermanently}}
	hostileReplies   = []reply{
		{manner: "slowly", delay: 3 * time.Second, status: http.StatusOK},
		{manner: "slowly", delay: 9 * time.Second, status: http.StatusInternalServerError},
		{manner: "hangs", delay: time.Minute},
		{manner: "byte by byte", status: http.StatusOK, pause: 20 * time.Millisecond},
		{manner: "with 1 GiB", status: http.StatusOK, length: 1 << 30},
	}
)

// flapPeriod is the cycle of the "flapping" path, which is up for one second per cycle. It is longer than the retry
// schedule, so some deliveries succeed and others fail permanently.
const flapPeriod = 20 * time.Second

// scripts maps each path to a function that picks the replies to successive delivery attempts of one message. The last
// reply repeats. The broker has a separate circuit breaker for each path, so hanging attempts do not delay the retries
// on failing paths.
var scripts = map[string]func(random *rand.Rand, now time.Duration) []reply{
	"healthy": func(*rand.Rand, time.Duration) []reply { return []reply{accept} },
	"failing": func(random *rand.Rand, _ time.Duration) []reply {
		failures := slices.Repeat([]reply{retryableReplies[random.IntN(len(retryableReplies))]}, random.IntN(endpointRetries)+1)
		switch random.IntN(4) {
		case 0:
			return append(failures[1:], finalReplies[random.IntN(len(finalReplies))])
		case 1:
			return append(failures, accept)
		default:
			return failures
		}
	},
	"flapping": func(_ *rand.Rand, now time.Duration) []reply {
		if now%flapPeriod < time.Second {
			return []reply{accept}
		}
		return []reply{{status: http.StatusServiceUnavailable}}
	},
	"hostile": func(random *rand.Rand, _ time.Duration) []reply {
		return []reply{hostileReplies[random.IntN(len(hostileReplies))], accept}
	},
}

// write sends the reply on the hijacked connection, stopping early if the broker disconnects.
func (r reply) write(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer func() { _ = conn.Close() }()
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetWriteBuffer(16 << 10) // otherwise the kernel buffers megabytes that the broker never reads
		if r.status == 0 {
			_ = tcp.SetLinger(0) // if this fails, a normal close also fails the delivery
		}
	}
	if r.status == 0 || conn.SetDeadline(time.Now().Add(time.Minute)) != nil {
		return
	}
	// Keep-alive is disabled because the broker resends a request within the same attempt if a reused connection
	// breaks. Nothing subscribes to /moved, so following the redirect shows up as a violation.
	head := fmt.Appendf(nil, "HTTP/1.1 %d %s\r\nConnection: close\r\nLocation: /moved\r\nContent-Length: %d\r\n\r\n", r.status, http.StatusText(r.status), r.length)
	step := len(head)
	if r.pause > 0 {
		step = 1
	}
	for ; len(head) > 0 && err == nil; head = head[step:] {
		_, err = conn.Write(head[:step])
		time.Sleep(r.pause)
	}
	block := make([]byte, min(r.length, 16<<10))
	for left := r.length; left > 0 && err == nil; left -= len(block) {
		_, err = conn.Write(block)
	}
}
