package peer

// Gate lets the node accept or reject connections between members of one cluster, based on their positions. A position
// is a summary of a node's data, sent in the handshake and opaque to the Port.
type Gate interface {
	// Position returns the position that this node sends to the named member. It must be shorter than 64 KiB.
	Position(to string) string
	// Admit returns an error to reject a connection. The error is shown to operators, and must not vary between
	// retries. The dialing side calls Admit even if the remote Gate has rejected the connection.
	Admit(Meeting) error
}

// Meeting describes a connection that is being established, for Gate.Admit.
type Meeting struct {
	With         string // name of the remote member
	Raft         bool   // true for a Raft connection, false for a request connection
	Dialed       bool   // true if this node dialed the connection
	Mine, Theirs string // positions of this node and of the remote member
}

// gateError marks a rejection by this node's Gate.
type gateError struct{ error }

func (e gateError) Unwrap() error { return e.error }

func (p *Port) position(k kind, to string) string {
	if p.config.Gate == nil || k == kindBootstrap {
		return ""
	}
	return p.config.Gate.Position(to)
}

func (p *Port) admit(k kind, m Meeting) error {
	if p.config.Gate == nil || k == kindBootstrap {
		return nil
	}
	m.Raft = k == kindRaft
	if err := p.config.Gate.Admit(m); err != nil {
		return gateError{err}
	}
	return nil
}
