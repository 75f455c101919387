package cli

import "testing"

func TestBenchSignsWhereAccessIsEnforced(t *testing.T) {
	s := serveAsRoot(t)
	for _, client := range []string{"standard", "raw"} {
		command(t, 0, "bench", "--endpoint", s.API, "--client", client, "-c", "1", "--duration", "1ms", "--phases", "send,deliver")
	}
}
