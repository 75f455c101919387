package workload

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"time"
)

// reply is how the endpoint treats one attempt.
type reply struct {
	manner string
	delay  time.Duration // before it answers
	status int           // 0: it resets the connection
	pause  time.Duration // after each byte of the head
	length int           // of the body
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

// flapPeriod is how often the flapping path is up for a second. It is longer than a
// schedule of retries, so some messages are delivered and some given up.
const flapPeriod = 20 * time.Second

// scripts draw the replies to the attempts of one message, by path; the last is repeated.
// Each path has a circuit breaker of its own, so attempts that hang do not hold up the
// schedules of those that fail.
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

// write answers on the bare connection, for as long as the broker listens.
func (r reply) write(w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer func() { _ = conn.Close() }()
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetWriteBuffer(16 << 10) // else the kernel takes megabytes that nobody reads
		if r.status == 0 {
			_ = tcp.SetLinger(0) // a plain close is a failure too
		}
	}
	if r.status == 0 || conn.SetDeadline(time.Now().Add(time.Minute)) != nil {
		return
	}
	// No connection is kept: a request on one that breaks is sent again within the attempt.
	// Nothing subscribes /moved, so a redirect that is followed shows as a violation.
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
