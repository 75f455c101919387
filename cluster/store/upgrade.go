package store

// Identify writes down who the node is.
func (s *Stores) Identify(id Identity) error {
	if err := s.writeIdentity(id); err != nil {
		return err
	}
	s.identity.Store(&id)
	return nil
}

// Identity is who the node is, as it was written down last.
func (s *Stores) Identity() Identity { return *s.identity.Load() }

// Amend changes the identity and writes it down. It must not run beside Identify.
func (s *Stores) Amend(change func(*Identity)) error {
	s.amending.Lock()
	defer s.amending.Unlock()
	id := s.Identity()
	change(&id)
	return s.Identify(id)
}

// Upgraded reports whether the directory is of this program's Format. Until then nothing may
// be written to it that the program which made it cannot read.
func (s *Stores) Upgraded() bool { return s.upgraded.Load() }

// Upgrade raises the directory to this program's Format, if it is older. The identity says so
// durably before anything else does, so that an older program refuses the directory as a whole.
// Nothing else is rewritten. It must not run beside Identify.
func (s *Stores) Upgrade() error {
	if s.Identity().Format < Format {
		if err := s.Amend(func(id *Identity) { id.Format = Format }); err != nil {
			return err
		}
	}
	if err := s.Committed.open(); err != nil {
		return err
	}
	s.upgraded.Store(true)
	return nil
}

// begin makes the stores those of an identity, in its format.
func (s *Stores) begin(id Identity) error {
	s.identity.Store(&id)
	if id.Format < Format {
		return nil
	}
	return s.Upgrade()
}
