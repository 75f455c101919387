package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"slices"
	"time"
)

// maxStrangers is how many accepted connections may be without a valid hello.
// One more, and the oldest is closed: it has had more time than a node needs.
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

// welcome finds out who has come and what for, and hands the connection on.
func (p *Port) welcome(raw net.Conn) {
	conn, h, err := p.meet(raw)
	p.unqueue(raw)
	if errors.Is(err, errFormat1) && p.judge(conn, h) == accepted {
		p.noteFormat(h.from, true)
		_, _ = conn.Write(refuseFormat1(p.config.ClusterID(), p.config.Name)) // it is dropped in any case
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

// meet goes through TLS and reads the hello. Of a client without a certificate
// of the cluster's authority not a byte is parsed.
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

// respond is what is said to a hello. What the gate refuses is not logged here: the hello may be
// older than what it was compared with, and this node's own calls tell for certain.
func (p *Port) respond(conn net.Conn, h hello) helloResponse {
	a := helloResponse{verdict: p.judge(conn, h), cluster: p.config.ClusterID(), name: p.config.Name}
	switch a.verdict {
	case accepted:
		p.noteFormat(h.from, false)
		a.position = p.position(h.kind, h.from)
		if p.admit(h.kind, Meeting{With: h.from, Mine: a.position, Theirs: h.position}) != nil {
			a.verdict = refusedPosition
		}
	case refusedUnformed: // which is a matter of moments, or of formation
		if h.cluster != "" && p.config.Claimed != nil {
			p.config.Claimed(h.from, h.cluster)
		}
	default:
		p.refusals.note(conn.RemoteAddr(), h, a.verdict.String())
	}
	return a
}

// judge decides about a hello.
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

// certified reports whether the certificate at the other end of conn is that of
// the node. Without TLS everybody is believed.
func certified(conn net.Conn, name string) bool {
	secured, ok := conn.(*tls.Conn)
	if !ok {
		return true
	}
	certs := secured.ConnectionState().PeerCertificates
	return len(certs) > 0 && slices.Contains(certs[0].DNSNames, name)
}
