// Package clitest has the helpers that the tests of several commands share.
package clitest

import (
	"crypto/rand"
	"errors"
	"net"
	"os"
	"strconv"
	"syscall"
	"testing"
	"time"
)

// AwaitUnlocked waits until the file is unlocked, which is the last thing that a stopping node does.
func AwaitUnlocked(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	for err = syscall.EINTR; errors.Is(err, syscall.EINTR); {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX)
	}
	return errors.Join(err, f.Close())
}

// HangUp sends SIGHUP to this process.
func HangUp(t *testing.T) {
	t.Helper()
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
}

// PlaySystemd acts as systemd for this process. The returned function waits for the next notification.
func PlaySystemd(t *testing.T) (next func() string) {
	t.Helper()
	name := "@holdfast-test-" + rand.Text()
	socket, err := net.ListenPacket("unixgram", name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = socket.Close() })
	t.Setenv("NOTIFY_SOCKET", name)
	t.Setenv("WATCHDOG_PID", strconv.Itoa(os.Getpid()))
	t.Setenv("WATCHDOG_USEC", "")
	return func() string {
		t.Helper()
		_ = socket.SetReadDeadline(time.Now().Add(time.Minute))
		buffer := make([]byte, 4096)
		n, _, err := socket.ReadFrom(buffer)
		if err != nil {
			t.Fatalf("wait for a notice: %v", err)
		}
		return string(buffer[:n])
	}
}

// SetAWSKey sets all AWS credentials in the environment to key.
func SetAWSKey(t *testing.T, key string) {
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"} {
		t.Setenv(name, key)
	}
}

// WriteFile writes a file that only its owner can read.
func WriteFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
