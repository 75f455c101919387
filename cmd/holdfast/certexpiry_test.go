package main

import (
	"crypto/x509"
	"strings"
	"testing"
	"time"

	"holdfast.internal/httpapi/admin"
)

var certificateOf2029 = &x509.Certificate{
	NotBefore: time.Date(2029, 1, 1, 0, 0, 0, 0, time.UTC),
	NotAfter:  time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC),
}

func TestExpiryInStatus(t *testing.T) {
	for _, test := range []struct {
		name string
		past time.Duration
		want string
	}{
		{"peer", -31 * day, ""},
		{"peer", -29 * day, "expires at 2030-01-01T00:00:00Z: run holdfast cert renew n2"},
		{"peer", time.Second, "peers accept it until 2030-01-31T00:00:00Z: run holdfast cert renew n2"},
		{"peer-ca", 30 * day, "peers accept it until 2030-01-31T00:00:00Z: run holdfast cert renew ca"},
		{"peer", 30*day + time.Second, "new connections fail: run holdfast cert renew n2"},
		{"api", time.Second, "new connections fail: replace the --tls-cert file"},
	} {
		shown := namedCertificate{test.name, certificateOf2029}.at(certificateOf2029.NotAfter.Add(test.past))
		node := nodeStatus{Status: &admin.Status{Node: "n2", Certificates: []admin.Certificate{shown}}}
		got := strings.Join(expiries([]nodeStatus{{}, node}), "\n")
		if !strings.HasSuffix(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%s, %v past its end: got %q, want %q", test.name, test.past, got, test.want)
		}
		if got := hasExpiredCertificate(node); got != (test.past > 0) {
			t.Errorf("%s, %v past its end: got expired: %v", test.name, test.past, got)
		}
	}
}

func TestExpiryIsRepeatedSeldom(t *testing.T) {
	told := reminders{}
	for _, look := range []struct {
		past time.Duration
		want int
	}{
		{-25 * time.Hour, 1},
		{-2 * time.Hour, 0},
		{-time.Hour, 1},
		{time.Second, 1},
		{time.Hour, 0},
		{time.Hour + time.Second, 1},
		{30 * day, 1},
		{30*day + time.Second, 1},
	} {
		due := told.due([]namedCertificate{{"peer", certificateOf2029}}, certificateOf2029.NotAfter.Add(look.past))
		if len(due) != look.want {
			t.Errorf("%v past the end: got %d lines, want %d", look.past, len(due), look.want)
		}
	}
}
