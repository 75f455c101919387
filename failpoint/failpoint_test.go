package failpoint

import (
	"errors"
	"fmt"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// arm sends a failpoint command over a pipe. It returns the client's end, and reports whether the command was accepted.
func arm(t *testing.T, verb string) (net.Conn, bool) {
	client, server := net.Pipe()
	t.Cleanup(func() { _ = client.Close() })
	go obey(server)
	_, _ = fmt.Fprintln(client, Restore, verb)
	_, err := client.Read(make([]byte, 1))
	go func() { _, _ = client.Read(make([]byte, 1)) }()
	return client, err == nil
}

func TestFailsOnceAndOnlyThere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		arm(t, "fail")
		if !enabled && Try(Restore) != nil {
			t.Error("failed without the build tag")
		}
		other, first, second := reach(AfterApply), reach(Restore), reach(Restore)
		if other != nil || !errors.Is(first, syscall.EIO) || second != nil {
			t.Errorf("got %v, %v, %v; want nil, EIO, nil", other, first, second)
		}
	})
}

func TestHoldsUp(t *testing.T) {
	for verb, want := range map[string]time.Duration{"wait": time.Hour, "50ms": 50 * time.Millisecond, "nonsense": 0} {
		synctest.Test(t, func(t *testing.T) {
			client, taken := arm(t, verb)
			time.AfterFunc(time.Hour, func() { _ = client.Close() })
			start := time.Now()
			err := reach(Restore)
			if took := time.Since(start); err != nil || took != want || taken != (want > 0) {
				t.Errorf("%s: taken %t, held for %v, %v; want %v", verb, taken, took, err, want)
			}
		})
	}
}
