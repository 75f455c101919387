package servecmd

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// Durations are logged with their unit in both log formats, including in groups and in attributes added by With.
func TestDurationsAreSpelled(t *testing.T) {
	for _, format := range []string{"json", "text"} {
		var out bytes.Buffer
		logger, err := newLogger(&out, format, "info")
		if err != nil {
			t.Fatal(err)
		}
		logger.With("every", 250*time.Millisecond).Info("stalled", "for", 1500*time.Millisecond,
			slog.Group("disk", "p99", any(2*time.Microsecond)))
		for _, want := range []string{"1.5s", "250ms", "2µs"} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("%s: got %s, want %s in it", format, out.String(), want)
			}
		}
	}
}

func TestLogHasNoSecretsOfURLs(t *testing.T) {
	for _, format := range []string{"json", "text"} {
		var out bytes.Buffer
		logger, err := newLogger(&out, format, "info")
		if err != nil {
			t.Fatal(err)
		}
		logger.With("value", "f=https://me:secret@h/secret").Warn("failed", "err", errors.New(`Post "https://h?key=secret": EOF`))
		if got := out.String(); strings.Contains(got, "secret") || strings.Count(got, "https://h/****") != 2 {
			t.Errorf("got %s", got)
		}
	}
}

func TestDeclaredEndpointsAreRedacted(t *testing.T) {
	for endpoint, want := range map[string]string{
		"https://h/secret?secret": "https://h/****", "someone@example.com": "****", "+15555550100": "****", "orders": "orders",
	} {
		if got := redactEndpoints("line 3: subscription t -> " + endpoint + ": rejected"); got != "line 3: subscription t -> "+want+": rejected" {
			t.Errorf("got %q, want the endpoint as %q", got, want)
		}
	}
}
