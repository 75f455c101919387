package peer

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"
)

// A long-expired CA can be renewed in a file that holds several CAs. The certificates that it signed become valid
// again.
func TestRenewCA(t *testing.T) {
	now, other := time.Now(), ca(t)
	issuer, err := NewCA(now.Add(-2*year), now.Add(-year))
	if err != nil {
		t.Fatal(err)
	}
	n1, n2 := rotate(t, "n1", issuer), rotate(t, "n2", issuer)
	issuer.Certificate = slices.Concat([]byte("\ufeff"), other.Certificate, issuer.Certificate)
	renewed, err := Renew(issuer, issuer.Certificate, now, now.Add(year))
	if err != nil || !bytes.HasPrefix(renewed, other.Certificate) {
		t.Fatalf("got %s, %v, want the other authority kept", renewed, err)
	}
	n1.write("ca", renewed)
	n2.write("ca", renewed)
	if err := errors.Join(n1.call(n2), n2.call(n1)); err != nil {
		t.Error(err)
	}
}
