package jepsen_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
)

// The bodies are in no snapshot when the node is killed, so it must recover all of them from the log.
func TestSendsContinueDuringAStalledSnapshot(t *testing.T) {
	requireAll(t)
	skipUnderRace(t)
	const messages = 512                           // 1 MiB each
	sockets, err := os.MkdirTemp("", "failpoints") //nolint:usetesting // the path of a socket must be short
	testenv.Must(t, err)
	defer os.RemoveAll(sockets)
	socket := filepath.Join(sockets, "n1")
	node, err := fault.Start(t.Context(), fault.Options{
		Binary: failpointBinary(t), DataDir: filepath.Join(t.TempDir(), "data"),
		Flags: []string{"--test-mode", "--memory", "4GiB"}, Env: []string{fault.FailpointVariable + "=" + socket},
	})
	testenv.Must(t, err)
	defer node.Kill()
	point, err := fault.ArmFailpoint(t.Context(), socket, "snapshot-write", "wait")
	testenv.Must(t, err)
	defer point.Close()

	client := newClient(t, node)
	q := createQueue(t, client, "q", "600")
	body := strings.Repeat("x", 1<<20)
	for range messages {
		send(t, client, q, body)
	}
	select {
	case <-point.Reached():
	default:
		t.Fatal("no snapshot has begun")
	}
	if s := status(t, node); len(s.SendsHeld) > 0 || s.Groups[0].Snapshot != 0 {
		t.Fatalf("got backpressure %v and a snapshot of entry %d, want neither", s.SendsHeld, s.Groups[0].Snapshot)
	}

	killAll(t, node)
	restart(t, node)
	if o := succeed(t, client.Count(t.Context(), q)); o.Visible != messages {
		t.Errorf("got %d messages, want %d", o.Visible, messages)
	}
	for left := testenv.Size(t, 20, 20, messages); left > 0; left -= 10 {
		for _, m := range receive(t, client, q, min(left, 10), 0) {
			if m.Body != body {
				t.Fatalf("message %s is damaged", m.MessageID)
			}
		}
	}
}
