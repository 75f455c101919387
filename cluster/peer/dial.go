package peer

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"time"
)

// dial connects to a node and completes the handshake. The caller must close the connection with Port.drop.
func (p *Port) dial(ctx context.Context, to Target, k kind, group byte) (net.Conn, error) {
	connecting, cancel := context.WithTimeout(ctx, p.dialTimeout)
	defer cancel()
	raw, err := p.config.Dial(connecting, to.Address)
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", to, err)
	}
	if !p.track(raw) {
		return nil, fmt.Errorf("dial %s: %w", to, ErrClosed)
	}
	conn, err := p.introduce(ctx, raw, to, k, group)
	if err != nil {
		_ = p.drop(raw)
		return nil, fmt.Errorf("dial %s: %w", to, err)
	}
	p.replace(raw, conn, to.Name)
	return conn, nil
}

// introduce performs the TLS handshake, sends the hello, and verifies the identity of the responding node.
func (p *Port) introduce(ctx context.Context, conn net.Conn, to Target, k kind, group byte) (net.Conn, error) {
	abandon := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer abandon()
	if err := conn.SetDeadline(p.config.Now().Add(helloTimeout)); err != nil {
		return nil, err
	}
	if p.config.Credentials != nil {
		secured := tls.Client(conn, p.config.Credentials.current().clientConfig(to.Name, p.config.Now()))
		if err := secured.HandshakeContext(ctx); err != nil {
			return nil, err
		}
		conn = secured
	}
	h := hello{kind: k, group: group, cluster: p.config.ClusterID(), from: p.config.Name, to: to.Name, position: p.position(k, to.Name)}
	if _, err := conn.Write(h.encode()); err != nil {
		return nil, err
	}
	a, err := readResponse(conn)
	if err != nil {
		if p.speaksFormat1(to.Name) {
			err = errFormat1
		}
		return nil, err
	}
	if a.verdict == accepted || a.verdict == refusedPosition {
		if v := p.judgeResponse(conn, to, h, a); v != accepted {
			a.verdict = v
		} else if err := p.admit(k, Meeting{With: to.Name, Dialed: true, Mine: h.position, Theirs: a.position}); err != nil {
			return nil, err
		}
	}
	if a.verdict == refusedSuperseded && k != kindBootstrap && p.config.Superseded != nil && p.judgeResponse(conn, to, h, a) == refusedCluster {
		p.config.Superseded(to.Name, a.cluster)
	}
	if a.verdict != accepted {
		return nil, &refusedError{a.verdict, a}
	}
	return conn, conn.SetDeadline(time.Time{})
}

func (p *Port) judgeResponse(conn net.Conn, to Target, h hello, a helloResponse) verdict {
	if a.name != to.Name || !certified(conn, to.Name) {
		return refusedName
	}
	return h.kind.judgeClusters(h.cluster, a.cluster)
}
