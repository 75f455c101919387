package servecmd

import (
	"crypto/x509"
	"time"

	"holdfast.internal/httpapi/admin"
)

// certificatesEvery is the interval at which a node checks its certificates for expiry and their files for changes.
const certificatesEvery = time.Second

// NamedCertificate is a TLS certificate that this node uses, labelled with its role.
type NamedCertificate struct {
	Name string // peer, peer-ca, api or admin
	*x509.Certificate
}

// certificates returns the certificates currently in use.
func (b *broker) certificates() (list []NamedCertificate) {
	if b.peers != nil {
		own, ca := b.peers.Certificates()
		list = append(list, NamedCertificate{"peer", own}, NamedCertificate{"peer-ca", ca})
	}
	if shown := b.api.Certificate(); shown != nil {
		list = append(list, NamedCertificate{"api", shown})
	}
	if b.adminTLS.enabled() {
		list = append(list, NamedCertificate{"admin", b.adminTLS.certificate.Leaf()})
	}
	return list
}

// shownCertificates returns the expiry status of the certificates in use, for the admin port.
func (b *broker) shownCertificates() (list []admin.Certificate) {
	for _, c := range b.certificates() {
		list = append(list, c.At(time.Now()))
	}
	return list
}

// reread reloads the certificates for new connections. If a file is unusable, the previous certificate stays in use.
func (b *broker) reread() {
	if len(b.certificates()) == 0 {
		b.log.Info("SIGHUP received, but there are no certificates to reload")
		return
	}
	failed := map[string]error{}
	if b.https {
		failed["api"] = b.api.ReloadCertificate()
	}
	if b.adminTLS.enabled() {
		failed["admin"] = b.adminTLS.certificate.Reload()
	}
	if b.peers != nil {
		failed["peer"] = b.peers.Reread()
	}
	for _, c := range b.certificates() {
		if err, known := failed[c.Name]; known { // peer-ca is reloaded with peer
			b.logReload(c, err)
		}
	}
}

func (b *broker) logReload(c NamedCertificate, err error) {
	if err != nil {
		b.log.Warn("certificate reload failed; keeping the previous certificate", "certificate", c.Name, "not_after", c.NotAfter, "err", err)
		return
	}
	b.log.Info("certificate reloaded", "certificate", c.Name, "not_after", c.NotAfter)
}

// watchCertificates reloads API and admin certificates whose files have changed, and logs expiry warnings. The peer
// credentials check their own files on each use.
func (b *broker) watchCertificates(told reminders, now time.Time) {
	if b.apiFiles != nil && b.apiFiles.changed() {
		if err := b.api.ReloadCertificate(); err != nil {
			b.log.Warn("API certificate reload failed; keeping the previous certificate", "not_after", b.api.Certificate().NotAfter, "err", err)
		} else {
			b.log.Info("API certificate reloaded", "not_after", b.api.Certificate().NotAfter)
		}
	}
	if t := b.adminTLS; t.enabled() && t.files.changed() {
		err := t.certificate.Reload()
		b.logReload(NamedCertificate{"admin", t.certificate.Leaf()}, err)
	}
	tellExpiry(told.due(b.certificates(), now), now, b.log)
}
