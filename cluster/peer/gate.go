package peer

// Gate lets the node decide about connections between members of one cluster, by their
// positions: what each side says of its data in the hello. The port does not look into them.
type Gate interface {
	// Position is what this node says to a member, in less than 64 KiB.
	Position(to string) string
	// Admit refuses a connection with an error, in words for operators that stay the same from
	// try to try. The side that dials asks it even if the other side has refused.
	Admit(Meeting) error
}

// Meeting is a connection that is being made.
type Meeting struct {
	With         string // name of the member
	Raft         bool   // else it is for requests
	Dialed       bool   // by this node
	Mine, Theirs string // positions
}

// gateError is a refusal by this node's Gate.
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
