package delivery

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Rules are the cluster's settings for deliveries, as the operator wrote them. Lists are
// separated by commas.
type Rules struct {
	Timeout     time.Duration // of a whole attempt
	DenyPrivate bool
	Allow       string // networks
	Deny        string // networks
	CA          string // certificates in PEM, trusted beside those of the system
	Proxy       string // URL
	Functions   string // NAME=URL
	SMTP        string // URL

	// A default and NAME=VALUE for each exception; empty: 30s, and 32.
	FunctionTimeout, FunctionConcurrency string
}

// Check tells what is wrong with the rules, under the name of the setting. It quotes no URL,
// which may hold a password.
func (r Rules) Check() error {
	_, err := r.parse()
	return err
}

type parsedRules struct {
	allow, deny []netip.Prefix
	roots       *x509.CertPool // nil: those of the system
	proxy       *url.URL       // nil: none
	functions   Functions
	relay       *relay // nil: none
}

func (r Rules) parse() (p parsedRules, err error) {
	if r.Timeout <= 0 {
		return p, errors.New("setting sns-http-timeout: must be greater than 0")
	}
	if p.allow, err = parseNetworks(r.Allow); err != nil {
		return p, fmt.Errorf("setting sns-allow: %w", err)
	}
	if p.deny, err = parseNetworks(r.Deny); err != nil {
		return p, fmt.Errorf("setting sns-deny: %w", err)
	}
	if p.roots, err = parseRoots(r.CA); err != nil {
		return p, fmt.Errorf("setting sns-ca: %w", err)
	}
	if p.proxy, err = parseProxy(r.Proxy); err != nil {
		return p, fmt.Errorf("setting sns-proxy: %w", err)
	}
	if p.functions, err = r.ParseFunctions(); err != nil {
		return p, err
	}
	if p.relay, err = parseRelay(r.SMTP); err != nil {
		return p, fmt.Errorf("setting smtp: %w", err)
	}
	return p, nil
}

func splitList(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}

func parseNetworks(list string) ([]netip.Prefix, error) {
	var networks []netip.Prefix
	for _, item := range splitList(list) {
		network, err := netip.ParsePrefix(item)
		if err != nil || network.Addr().Is4In6() { // which would match nothing
			return nil, fmt.Errorf("%q: expected a network such as 10.0.0.0/8, or 10.0.0.1/32 for one address", item)
		}
		networks = append(networks, network)
	}
	return networks, nil
}

func parseRoots(text string) (*x509.CertPool, error) {
	if text == "" {
		return nil, nil
	}
	block, rest := pem.Decode([]byte(text))
	if block == nil {
		return nil, errors.New("expected PEM-encoded certificates")
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool() // the operator's are good without them
	}
	for ; block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			return nil, fmt.Errorf("expected only certificates, found %s", block.Type)
		}
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		roots.AddCert(certificate)
	}
	return roots, nil
}

// parseURL reads a URL with a host. Unlike those of url.Parse, its errors quote nothing.
func parseURL(text string, schemes ...string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || !slices.Contains(schemes, u.Scheme) || u.Hostname() == "" || strings.Contains(text, " ") {
		return nil, fmt.Errorf("want a URL with %s and a host, special characters percent-encoded", strings.Join(schemes, " or "))
	}
	if portOf(u) == 0 {
		return nil, errors.New("want a port from 1 to 65535")
	}
	return u, nil
}

var defaultPorts = map[string]uint16{"http": 80, "https": 443, "smtp": 25, "smtps": 465}

// portOf is 0 if there is no such port.
func portOf(u *url.URL) uint16 {
	if u.Port() == "" {
		return defaultPorts[u.Scheme]
	}
	port, err := strconv.ParseUint(u.Port(), 10, 16)
	if err != nil {
		return 0
	}
	return uint16(port)
}
