package cluster

import (
	"context"

	"holdfast.internal/delivery"
	"holdfast.internal/iam"
	"holdfast.internal/internal/cluster/oidc"
)

// IssuerKeys returns the keys that an OIDC provider publishes, to verify a token. Other callers may wait for a discovery
// that this call starts, so ctx must outlive the request.
func (n *Node) IssuerKeys(ctx context.Context, p *iam.OIDCProvider, t *oidc.Token) ([]iam.OIDCKey, error) {
	from := oidc.Source{Fetch: n.fetch, Elapsed: n.config.Elapsed, Logger: n.config.Logger, Now: n.clock.Now(), CA: n.machine.Settings().Delivery.CA}
	return n.issuerKeys.Keys(ctx, from, p, t)
}

// fetch gets a document under the current delivery settings.
func (n *Node) fetch(ctx context.Context, address string, limit int) ([]byte, delivery.Result) {
	_ = n.endpoints.Configure(delivery.Rules(n.machine.Settings().Delivery), n.site()) // Fetch reports the error
	return n.endpoints.Fetch(ctx, address, limit)
}
