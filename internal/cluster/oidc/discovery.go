package oidc

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"holdfast.internal/delivery"
	"holdfast.internal/iam"
)

const (
	discoveryTimeout = 5 * time.Second // for both documents together
	maxDocument      = 256 << 10
)

// Fetch is delivery.Client.Fetch.
type Fetch func(ctx context.Context, address string, limit int) ([]byte, delivery.Result)

// DiscoveryError means that the keys of an issuer are unavailable. Its text may be shown to anyone, so it has a cause
// and a remedy, but no address and nothing that the issuer sent.
type DiscoveryError struct {
	advice string
	detail string // for the node's log
}

func (e *DiscoveryError) Error() string {
	return "Holdfast cannot retrieve the provider's keys, and retries at most once a minute. " + e.advice
}

const (
	adviceTLS = "The TLS connection failed. Thumbprints do not establish trust: add the issuer's CA to the sns-ca setting, " +
		"or store the keys with holdfast oidc set-keys."
	adviceDenied  = "The issuer requires authentication. Store the keys with holdfast oidc set-keys."
	adviceGeneral = "The node's log has the cause. Correct it, or store the keys with holdfast oidc set-keys."
)

// discover retrieves the keys of an issuer, whose URL has no trailing slash (OpenID Connect Discovery, section 4).
func discover(ctx context.Context, fetch Fetch, issuer string) ([]iam.OIDCKey, *DiscoveryError) {
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	text, result := fetch(ctx, issuer+"/.well-known/openid-configuration", maxDocument)
	if result.Class != delivery.Delivered {
		return nil, fetchError("openid-configuration", result)
	}
	var configuration struct {
		Issuer string `json:"issuer"`
		Keys   string `json:"jwks_uri"`
	}
	if json.Unmarshal(text, &configuration) != nil || strings.TrimSuffix(configuration.Issuer, "/") != issuer {
		return nil, &DiscoveryError{adviceGeneral, fmt.Sprintf("openid-configuration: expected JSON with this issuer, got the issuer %.255q", configuration.Issuer)}
	}
	if text, result = fetch(ctx, configuration.Keys, maxDocument); result.Class != delivery.Delivered {
		return nil, fetchError("jwks_uri", result)
	}
	keys, _, err := readKeySet(text) // a set without usable keys still withdraws the earlier ones
	if err != nil {
		return nil, &DiscoveryError{adviceGeneral, "jwks_uri: " + err.Error()}
	}
	return keys, nil
}

func fetchError(document string, r delivery.Result) *DiscoveryError {
	e := &DiscoveryError{adviceGeneral, fmt.Sprintf("%s: %s: %s", document, r.Cause, r.Detail)}
	if r.Cause == delivery.Answered {
		e.detail = fmt.Sprintf("%s: status %d: %s", document, r.Status, r.Detail)
	}
	switch {
	case r.Cause == delivery.TLSFailed:
		e.advice = adviceTLS
	case r.Status == http.StatusUnauthorized, r.Status == http.StatusForbidden:
		e.advice = adviceDenied
	}
	return e
}
