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

// Rules holds the cluster's delivery settings, unparsed, as the operator wrote them. Lists are comma-separated.
type Rules struct {
	Timeout     time.Duration // limit for a whole delivery attempt
	DenyPrivate bool
	Allow       string // list of allowed networks in CIDR notation
	Deny        string // list of denied networks in CIDR notation
	CA          string // PEM certificates to trust in addition to the system's CAs
	Proxy       string // URL of the HTTP proxy
	Functions   string // list of Lambda functions as NAME=URL
	SMTP        string // URL of the mail relay

	// Each lists a default value and NAME=VALUE overrides per function. If empty, the defaults are 30s and 32.
	FunctionTimeout, FunctionConcurrency string
}

// Check validates the rules. An error names the invalid setting but never quotes a URL, which may contain a password.
func (r Rules) Check() error {
	_, err := r.parse()
	return err
}

type parsedRules struct {
	allow, deny []netip.Prefix
	roots       *x509.CertPool // nil means the system's CAs
	proxy       *url.URL       // nil if no proxy is configured
	functions   Functions
	relay       *relay // nil if no mail relay is configured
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
		if err != nil || network.Addr().Is4In6() { // an IPv4-mapped IPv6 prefix would never match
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
		roots = x509.NewCertPool() // the operator's CAs are usable without the system pool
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

// parseURL parses a URL that must have a host and one of the schemes. Unlike url.Parse, its errors never quote text.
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

// portOf returns the URL's port or the scheme's default port, or 0 if the port is invalid.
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
