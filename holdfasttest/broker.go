package holdfasttest

import (
	"context"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
)

// Broker is a running broker.
type Broker struct {
	// URL is the endpoint of SQS and SNS.
	URL string
	// AdminURL is the URL of the admin port.
	AdminURL string
	// Config points AWS SDK clients at the broker. It has the broker's region and dummy
	// credentials, and ignores the user's AWS configuration.
	Config aws.Config
}

// Start starts a broker on free loopback ports and returns when it accepts requests. The flags are
// those of holdfast serve. The test's HOLDFAST_* environment variables are not passed on.
//
// When the test ends, the broker is stopped and its data is removed. The test fails if the broker
// has failed, and a failed test prints the broker's log.
func Start(t testing.TB, flags ...string) *Broker {
	t.Helper()
	p, err := startProcess(t.TempDir(), flags)
	if err != nil {
		t.Fatalf("holdfasttest: %v; add the holdfast binary to PATH, or set %s to its path", err, binaryVariable)
	}
	t.Cleanup(func() {
		if err := p.stop(); err != nil {
			t.Errorf("holdfasttest: the broker failed: %v", err)
		}
		if t.Failed() {
			t.Logf("holdfasttest: broker log:\n%s", &p.log)
		}
	})
	told, err := p.awaitStart()
	if err != nil {
		t.Fatalf("holdfasttest: the broker did not start: %v", err)
	}
	return &Broker{URL: told.API, AdminURL: told.Admin, Config: aws.Config{
		Region:       told.Region,
		BaseEndpoint: aws.String(told.API),
		Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: "any", SecretAccessKey: "any", Source: "holdfasttest"}, nil
		}),
	}}
}
