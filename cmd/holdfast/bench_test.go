package main

import "testing"

func TestBenchSignsWhereAccessIsEnforced(t *testing.T) {
	s := serveAsRoot(t)
	for _, client := range []string{"standard", "raw"} {
		command(t, 0, "bench", "--endpoint", s.API, "--client", client, "-c", "1", "--duration", "1ms", "--phases", "send,deliver")
	}
}

func TestBenchHasNoKeyForAmazon(t *testing.T) {
	setAWSKey(t, "key")
	if c := (benchCommand{Endpoint: []string{"https://sqs.us-east-1.amazonaws.com"}}); c.signer() != nil {
		t.Error("got a signer")
	}
}
