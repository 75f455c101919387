package servecmd

import (
	"fmt"
	"log/slog"
	"time"

	"holdfast.internal/cluster/peer"
	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/cli/cmdutil"
)

const (
	// Expiry warnings start expiryNotice before a certificate expires or, for a short-lived certificate, in the last
	// 1/expiryShare of its validity period.
	expiryNotice = 30 * cmdutil.Day
	expiryShare  = 3

	// Intervals at which the log messages about expiring and expired certificates are repeated.
	repeatExpiring = cmdutil.Day
	repeatExpired  = time.Hour
)

// At returns the certificate's expiry status at the time now.
func (c NamedCertificate) At(now time.Time) admin.Certificate {
	shown := admin.Certificate{Name: c.Name, NotAfter: c.NotAfter, State: admin.CertificateValid}
	notice := min(expiryNotice, c.NotAfter.Sub(c.NotBefore)/expiryShare)
	switch {
	case now.After(c.NotAfter):
		shown.State = admin.CertificateExpired
		if until := c.NotAfter.Add(peer.Grace); (c.Name == "peer" || c.Name == "peer-ca") && !now.After(until) {
			shown.AcceptedUntil = until
		}
	case now.Add(notice).After(c.NotAfter):
		shown.State = admin.CertificateExpiring
	}
	return shown
}

// tellExpiry logs which certificates have expired, or will soon.
func tellExpiry(certificates []NamedCertificate, now time.Time, log *slog.Logger) {
	for _, c := range certificates {
		log := log.With("certificate", c.Name, "not_after", c.NotAfter)
		switch shown := c.At(now); {
		case !shown.AcceptedUntil.IsZero():
			log.Error("certificate has expired: renew it before the grace period ends (holdfast cert renew)",
				"accepted_until", shown.AcceptedUntil)
		case shown.State == admin.CertificateExpired:
			log.Error("certificate has expired: new connections to this node fail")
		case shown.State == admin.CertificateExpiring:
			log.Warn("certificate expires soon")
		}
	}
}

// reminders rate-limits the expiry log messages. It is keyed by certificate name.
type reminders map[string]reminder

type reminder struct {
	told admin.Certificate
	next time.Time
}

// due returns the certificates to log about: those whose status has changed or whose repeat interval has elapsed.
func (r reminders) due(certificates []NamedCertificate, now time.Time) (due []NamedCertificate) {
	for _, c := range certificates {
		shown := c.At(now)
		if last := r[c.Name]; last.told == shown && now.Before(last.next) {
			continue
		}
		pause := repeatExpiring
		if shown.State == admin.CertificateExpired {
			pause = repeatExpired
		}
		r[c.Name] = reminder{shown, now.Add(pause)}
		due = append(due, c)
	}
	return due
}

// ExpiryText describes a certificate that has expired or soon will. It returns "" for any other certificate.
func ExpiryText(c admin.Certificate) string {
	end := c.NotAfter.Format(time.RFC3339)
	switch {
	case !c.AcceptedUntil.IsZero():
		return fmt.Sprintf("expired at %s, and peers accept it until %s", end, c.AcceptedUntil.Format(time.RFC3339))
	case c.State == admin.CertificateExpired:
		return fmt.Sprintf("expired at %s, and new connections fail", end)
	case c.State == admin.CertificateExpiring:
		return "expires at " + end
	}
	return ""
}
