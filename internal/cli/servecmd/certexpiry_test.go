package servecmd

import (
	"bytes"
	"crypto/x509"
	"log/slog"
	"strings"
	"testing"
	"time"

	"holdfast.internal/internal/cli/cmdutil"
)

var certificateOf2029 = &x509.Certificate{
	NotBefore: time.Date(2029, 1, 1, 0, 0, 0, 0, time.UTC),
	NotAfter:  time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC),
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
		{30 * cmdutil.Day, 1},
		{30*cmdutil.Day + time.Second, 1},
	} {
		due := told.due([]NamedCertificate{{"peer", certificateOf2029}}, certificateOf2029.NotAfter.Add(look.past))
		if len(due) != look.want {
			t.Errorf("%v past the end: got %d lines, want %d", look.past, len(due), look.want)
		}
	}
}

// Expiry warnings begin 30 days before a certificate expires, or in the last third of a short validity period.
func TestExpiryIsTold(t *testing.T) {
	begin, day := time.Unix(1_800_000_000, 0), 24*time.Hour
	for _, test := range []struct {
		validity, age time.Duration
		want          string // expected log level; empty means that nothing is logged
	}{
		{365 * day, 334 * day, ""},
		{365 * day, 336 * day, "WARN"},
		{365 * day, 366 * day, "ERROR"},
		{6 * day, 3 * day, ""},
		{6 * day, 5 * day, "WARN"},
	} {
		var out bytes.Buffer
		c := NamedCertificate{"peer", &x509.Certificate{NotBefore: begin, NotAfter: begin.Add(test.validity)}}
		tellExpiry([]NamedCertificate{c}, begin.Add(test.age), slog.New(slog.NewTextHandler(&out, nil)))
		line := out.String()
		if test.want == "" && line != "" || !strings.Contains(line, test.want) || line != "" && !strings.Contains(line, "certificate=peer not_after=") {
			t.Errorf("valid for %v, after %v: got %q, want level %q", test.validity, test.age, line, test.want)
		}
	}
}
