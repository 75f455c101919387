package harnesscmd

import "testing"

func TestBenchHasNoKeyForAmazon(t *testing.T) {
	setAWSKey(t, "key")
	if c := (BenchCommand{Endpoint: []string{"https://sqs.us-east-1.amazonaws.com"}}); c.signer() != nil {
		t.Error("got a signer")
	}
}

// setAWSKey gives the environment credentials.
func setAWSKey(t *testing.T, key string) {
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"} {
		t.Setenv(name, key)
	}
}
