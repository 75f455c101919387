package adminclient

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"sync"

	"holdfast.internal/internal/cli/cmdutil"
)

// caBundle is the trust configuration for one value of AWS_CA_BUNDLE.
type caBundle struct {
	path    string
	Roots   *x509.CertPool // nil if only the system's CAs are trusted
	Client  *http.Client
	problem error // why the bundle file could not be loaded, if it could not
}

// caBundles caches bundles by path, so that a command with many requests reuses its connections.
var caBundles sync.Map

// AWSCABundle returns the CAs that AWS_CA_BUNDLE or the selected profile's ca_bundle adds to the
// system's. The setting may be meant for AWS, so an unusable file matters only if verification fails.
func AWSCABundle() *caBundle {
	path := cmp.Or(os.Getenv("AWS_CA_BUNDLE"), profileSetting("ca_bundle"))
	if cached, ok := caBundles.Load(path); ok {
		return cached.(*caBundle)
	}
	bundle := &caBundle{path: path}
	if path != "" {
		bundle.Roots, bundle.problem = systemRootsWith(path)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost = transport.MaxIdleConns // holdfast apply sends thousands of requests, many concurrently
	if bundle.Roots != nil {
		transport.TLSClientConfig = &tls.Config{RootCAs: bundle.Roots}
	}
	bundle.Client = &http.Client{Transport: transport, CheckRedirect: checkRedirect}
	caBundles.Store(path, bundle)
	return bundle
}

// checkRedirect keeps net/http's limit on redirects and also rejects a redirect from HTTPS to HTTP. On a redirect to
// the same host, net/http would resend the Authorization header and the body even without TLS.
func checkRedirect(next *http.Request, via []*http.Request) error {
	const maxRedirects = 10
	switch {
	case via[len(via)-1].URL.Scheme == "https" && next.URL.Scheme != "https":
		return errors.New("a redirect from HTTPS to plain HTTP is not followed")
	case len(via) >= maxRedirects:
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}
	return nil
}

func systemRootsWith(path string) (*x509.CertPool, error) {
	path, err := cmdutil.ExpandHome(path)
	if err != nil {
		return nil, err
	}
	certificates, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(certificates) {
		return nil, fmt.Errorf("%s contains no PEM-encoded certificate", path)
	}
	return roots, nil
}

// Explain adds advice to an error that an untrusted certificate caused.
func (b *caBundle) Explain(err error) error {
	switch _, untrusted := errors.AsType[x509.UnknownAuthorityError](err); {
	case !untrusted:
		return err
	case b.problem != nil:
		return fmt.Errorf("%w; the CA bundle (AWS_CA_BUNDLE or ca_bundle) cannot be used: %w", err, b.problem)
	case b.path != "":
		return fmt.Errorf("%w; the CA bundle %s does not contain the server's CA", err, b.path)
	}
	return fmt.Errorf("%w; to trust a private CA, set AWS_CA_BUNDLE to its PEM file", err)
}

// doWithCABundle is http.DefaultClient.Do with the CAs of AWSCABundle.
func doWithCABundle(request *http.Request) (*http.Response, error) {
	bundle := AWSCABundle()
	response, err := bundle.Client.Do(request)
	if failure, ok := errors.AsType[*url.Error](err); ok { // add the advice to the inner error, because holdfast status prints only that
		failure.Err = bundle.Explain(failure.Err)
		if errors.Is(err, http.ErrSchemeMismatch) {
			failure.Err = errors.New("the port does not use TLS: use an http:// address, or start the node with --admin-tls-cert")
		}
	}
	return response, err
}
