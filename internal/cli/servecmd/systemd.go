package servecmd

import (
	"log/slog"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"holdfast.internal/cluster"
)

const (
	// notifyEvery is how often systemd hears of the node, unless its watchdog wants more.
	notifyEvery = 5 * time.Second

	// notifyTimeout bounds the wait for room in systemd's socket.
	notifyTimeout = time.Second
)

// systemd is told how the node is, by the protocol of sd_notify(3). The zero value stands
// for a node that systemd has not started.
type systemd struct {
	socket   string        // a path, or @ and an abstract name
	watchdog time.Duration // of silence, after which the process is ended; 0: never
	log      *slog.Logger
}

func findSystemd(log *slog.Logger) systemd {
	s := systemd{socket: os.Getenv("NOTIFY_SOCKET"), log: log}
	micros, err := strconv.ParseInt(os.Getenv("WATCHDOG_USEC"), 10, 64)
	if pid := os.Getenv("WATCHDOG_PID"); err == nil && (pid == "" || pid == strconv.Itoa(os.Getpid())) {
		s.watchdog = time.Duration(micros) * time.Microsecond
	}
	return s
}

// report says that the ports answer, and then until done that the node is alive: that status,
// which takes the locks of state and log, returns. Neither depends on the other members. The
// first of three would time out while it waits for them, and no restart brings a majority back.
func (s systemd) report(done <-chan struct{}, status func() cluster.Status) {
	if s.socket == "" {
		return
	}
	every, alive := notifyEvery, ""
	if s.watchdog > 0 {
		every, alive = min(every, s.watchdog/2), "WATCHDOG=1\n"
	}
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	ready, failing := "READY=1\n", false
	for {
		err := s.notify(ready + alive + "STATUS=" + systemdStatus(status()))
		if err == nil {
			ready = ""
		} else if !failing {
			s.log.Warn("failed to notify systemd", "err", err)
		}
		failing = err != nil
		select {
		case <-done:
			return
		case <-ticker.C:
		}
	}
}

// stopping tells of a stop, which systemd may not have asked for.
func (s systemd) stopping() {
	if s.socket != "" {
		_ = s.notify("STOPPING=1") // it will see the process end
	}
}

// notify connects each time, since systemd may have been started anew.
func (s systemd) notify(message string) error {
	conn, err := net.Dial("unixgram", s.socket)
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // nothing is buffered
	if err := conn.SetWriteDeadline(time.Now().Add(notifyTimeout)); err != nil {
		return err
	}
	_, err = conn.Write([]byte(message))
	return err
}

// systemdStatus is the line that systemctl status shows.
func systemdStatus(status cluster.Status) string {
	if status.Ready {
		return "ready, " + status.Role
	}
	return "not ready: " + strings.ReplaceAll(strings.Join(status.Reasons, "; "), "\n", " ")
}
