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
	// notifyEvery is the interval between status notifications, unless systemd's watchdog needs a shorter one.
	notifyEvery = 5 * time.Second

	// notifyTimeout bounds a write to systemd's socket when its buffer is full.
	notifyTimeout = time.Second
)

// systemd reports the node's status to systemd with the sd_notify(3) protocol. The zero value, for a node that systemd
// did not start, does nothing.
type systemd struct {
	socket   string        // NOTIFY_SOCKET: a path, or @ followed by an abstract socket name
	watchdog time.Duration // systemd kills the process after this long without a ping; 0 if disabled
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

// report sends READY=1, and then status updates and watchdog pings until done is closed. Each ping shows that status,
// which takes the state and log locks, still returns. Neither signal depends on a quorum: the first of three nodes
// would time out while waiting for the others, and a restart cannot restore a quorum.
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

// stopping notifies systemd that the node is shutting down, which systemd may not have requested.
func (s systemd) stopping() {
	if s.socket != "" {
		_ = s.notify("STOPPING=1") // best effort: systemd notices the exit anyway
	}
}

// notify sends one message. It opens a new connection each time, because systemd may have restarted.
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
