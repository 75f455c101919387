package servecmd

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"holdfast.internal/httpapi/admin"
	webconsole "holdfast.internal/httpapi/console"
)

// adminFlags configure access to the admin port.
type adminFlags struct {
	AdminAuth    string   `enum:"auto,always" default:"auto" placeholder:"auto|always" help:"When the admin port requires an access key or token: auto exempts loopback and --insecure; always exempts nothing (default: ${default})."`
	AdminHost    []string `placeholder:"NAME" help:"Host names that the admin port accepts in addition to its IP addresses, localhost, the names in --admin-tls-cert and the host of --public-url."`
	AdminTLSCert string   `name:"admin-tls-cert" type:"path" placeholder:"FILE" help:"Serve the admin port over HTTPS with this certificate. It is reloaded when the file changes and on SIGHUP."`
	AdminTLSKey  string   `name:"admin-tls-key" type:"path" placeholder:"FILE" help:"Private key for --admin-tls-cert."`
	Console      string   `enum:"off,read,full" default:"full" placeholder:"off|read|full" help:"Mode of the web console on the admin port: off, read (read-only) or full (default: ${default})."`
}

func (f *adminFlags) hasConsole() bool { return f.Console != string(webconsole.Off) }

func (f *adminFlags) checkAdmin() error {
	if (f.AdminTLSCert == "") != (f.AdminTLSKey == "") {
		return errors.New("--admin-tls-cert and --admin-tls-key must be set together")
	}
	for _, host := range f.AdminHost {
		if u, err := url.Parse("//" + host); err != nil || u.Host != host || strings.Contains(host, "*") {
			return fmt.Errorf("--admin-host %q: expected a host name such as n1.example.org, with or without a port", host)
		}
	}
	return nil
}

// adminAccess returns the admin port's access rules, and warns if the port is unauthenticated on a network address.
func (b *broker) adminAccess(f *serveFlags) admin.Access {
	address, isTCP := b.adminPort.Addr().(*net.TCPAddr)
	loopback, lenient := isTCP && address.IP.IsLoopback(), f.AdminAuth != "always"
	access := admin.Access{
		TrustLoopback: lenient && loopback, Insecure: lenient && f.Insecure,
		Hosts: append([]string{f.Admin}, f.AdminHost...), TrustedProxies: f.TrustedProxy,
		PlainOnNetwork: !loopback && !b.adminTLS.enabled(),
	}
	if b.adminTLS.enabled() {
		access.CertificateCovers = b.adminTLS.certificate.Covers
	}
	if !loopback && access.IsOpen(b.node.Settings()) {
		b.log.Warn("the admin port gives full access without authentication while the access setting is open; use --admin-auth always to require credentials", "address", f.Admin)
	}
	return access
}
