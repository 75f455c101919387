package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"time"
)

// maxStrangers limits the accepted connections that have not yet sent a valid hello. Beyond the limit, the oldest is
// closed, since it has had more time than a real node needs.
const maxStrangers = 256

func (p *Port) queue(conn net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.strangers = append(p.strangers, conn)
	if len(p.strangers) > maxStrangers {
		_ = p.strangers[0].Close()
		p.strangers = slices.Delete(p.strangers, 0, 1)
	}
}

func (p *Port) unqueue(conn net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.Index(p.strangers, conn); i >= 0 {
		p.strangers = slices.Delete(p.strangers, i, i+1)
	}
}

// welcome performs the handshake on an accepted connection, and then passes it to Raft or serves requests on it.
func (p *Port) welcome(raw net.Conn) {
	conn, h, err := p.meet(raw)
	p.unqueue(raw)
	if errors.Is(err, errFormat1) && p.judge(conn, h) == accepted {
		p.noteFormat(h.from, true)
		_, _ = conn.Write(refuseFormat1(p.config.ClusterID(), p.config.Name)) // the connection is closed below even if the write fails
	}
	if err != nil {
		if p.ctx.Err() == nil {
			p.refusals.note(raw.RemoteAddr(), h, err.Error())
		}
		_ = p.drop(raw)
		return
	}
	a := p.respond(conn, h)
	_, err = conn.Write(a.encode())
	if err == nil {
		err = conn.SetDeadline(time.Time{})
	}
	if err != nil || a.verdict != accepted {
		_ = p.drop(raw)
		return
	}
	p.replace(raw, conn, h.from)
	if h.kind == kindRaft {
		p.deliver(h.group, conn)
		return
	}
	newInbound(p, conn, h).serve()
}

// meet performs the TLS handshake and reads the hello. With TLS, nothing is parsed from a client that lacks a
// certificate signed by the cluster's CA.
func (p *Port) meet(conn net.Conn) (net.Conn, hello, error) {
	if err := conn.SetDeadline(p.config.Now().Add(helloTimeout)); err != nil {
		return conn, hello{}, err
	}
	if p.config.Credentials != nil {
		secured := tls.Server(conn, p.config.Credentials.current().serverConfig(p.config.Now()))
		ctx, cancel := context.WithTimeout(p.ctx, helloTimeout)
		defer cancel()
		if err := secured.HandshakeContext(ctx); err != nil {
			return conn, hello{}, err
		}
		conn = secured
	}
	h, err := readHello(conn)
	return conn, h, err
}

// respond returns the response to a hello. It does not log rejections by the Gate, because the hello may be older than
// the data that it was compared with. This node's own outgoing connections detect such conflicts reliably.
func (p *Port) respond(conn net.Conn, h hello) helloResponse {
	a := helloResponse{verdict: p.judge(conn, h), cluster: p.config.ClusterID(), name: p.config.Name}
	if a.verdict == refusedCluster && h.kind != kindBootstrap && p.config.Supersedes != nil && p.config.Supersedes(h.cluster) {
		a.verdict = refusedSuperseded
	}
	switch a.verdict {
	case accepted:
		p.noteFormat(h.from, false)
		a.position = p.position(h.kind, h.from)
		if p.admit(h.kind, Meeting{With: h.from, Mine: a.position, Theirs: h.position}) != nil {
			a.verdict = refusedPosition
		}
	case refusedUnformed: // transient, or normal during bootstrap, so not logged
		if h.cluster != "" && p.config.Claimed != nil {
			p.config.Claimed(h.from, h.cluster)
		}
	default:
		p.refusals.note(conn.RemoteAddr(), h, a.verdict.String())
	}
	return a
}

// judge checks a hello's connection kind, node names and cluster ID, and returns the verdict.
func (p *Port) judge(conn net.Conn, h hello) verdict {
	switch {
	case h.kind < kindRaft || h.kind > kindBootstrap:
		return refusedKind
	case h.to != p.config.Name:
		return refusedName
	case h.from == "" || !certified(conn, h.from):
		return refusedSender
	}
	return h.kind.judgeClusters(p.config.ClusterID(), h.cluster)
}

// certified reports whether the remote certificate on conn was issued for the named node. Without TLS, it returns true.
func certified(conn net.Conn, name string) bool {
	secured, ok := conn.(*tls.Conn)
	if !ok {
		return true
	}
	certs := secured.ConnectionState().PeerCertificates
	return len(certs) > 0 && slices.Contains(certs[0].DNSNames, name)
}
