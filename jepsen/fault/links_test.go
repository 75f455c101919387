package fault

import (
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// arrivals is a fake connection that records the time of each write.
type arrivals struct {
	net.Conn
	start time.Time
	after []time.Duration
}

func (a *arrivals) Write(b []byte) (int, error) {
	if len(b) > 0 {
		a.after = append(a.after, time.Since(a.start))
	}
	return len(b), nil
}

func TestLinksTimeWhatTheyCarry(t *testing.T) {
	const s = time.Second
	tests := []struct {
		link            Link
		packets, stream []time.Duration // arrival times of three 100-byte writes; the link heals after a minute
	}{
		{Link{Delay: s}, []time.Duration{s, s, s}, []time.Duration{s, s, s}},
		{Link{Rate: 100}, []time.Duration{s, 2 * s}, []time.Duration{s, 2 * s, 3 * s}},
		{Link{Cut: true}, nil, []time.Duration{60 * s, 60 * s, 60 * s}},
		{Link{Delay: s, Duplicate: 1}, []time.Duration{s, s, s, s, s, s}, []time.Duration{s, s, s}},
	}
	for _, test := range tests {
		synctest.Test(t, func(t *testing.T) {
			silent, _ := net.Pipe()
			packets, stream := &arrivals{Conn: silent, start: time.Now()}, &arrivals{start: time.Now()}
			from, to := netip.MustParseAddr("10.78.0.1"), netip.MustParseAddr("10.78.0.2")
			r, p := newRouter(map[netip.Addr]io.ReadWriteCloser{to: packets}, 1), NewProxy(1)
			r.set(from, to, test.link)
			p.Set("n1", "n2", test.link)
			p.Set("n2", "n1", Link{Cut: true})
			time.AfterFunc(time.Minute, func() { p.Set("n1", "n2", Link{}) })
			var pieces []io.Reader
			for range 3 {
				r.carry(from, to, make([]byte, 100))
				pieces = append(pieces, strings.NewReader(strings.Repeat("x", 100)))
			}
			p.carry(t.Context(), way{"n1", "n2"}, io.MultiReader(pieces...), stream)
			time.Sleep(time.Hour)
			r.close()
			p.Close()
			if !slices.Equal(packets.after, test.packets) || !slices.Equal(stream.after, test.stream) {
				t.Errorf("%+v: packets after %v, want %v; stream after %v, want %v", test.link, packets.after, test.packets, stream.after, test.stream)
			}
		})
	}
}
