package store

// Identify durably stores id as the node's identity.
func (s *Stores) Identify(id Identity) error {
	if err := s.writeIdentity(id); err != nil {
		return err
	}
	s.identity.Store(&id)
	return nil
}

// Identity returns the node's most recently stored identity.
func (s *Stores) Identity() Identity { return *s.identity.Load() }

// Amend applies change to the identity and stores the result. It must not run concurrently with Identify.
func (s *Stores) Amend(change func(*Identity)) error {
	s.amending.Lock()
	defer s.amending.Unlock()
	id := s.Identity()
	change(&id)
	return s.Identify(id)
}

// Upgraded reports whether the directory has this release's Format. Until it does, nothing may be written that the
// older release that created the directory cannot read.
func (s *Stores) Upgraded() bool { return s.upgraded.Load() }

// Upgrade raises an older directory to this release's Format. It first makes the new format durable in the identity, so
// that an older release rejects the whole directory. No other file is rewritten. Upgrade must not run concurrently with
// Identify.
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

// begin sets the identity of newly opened stores and, unless its format is older, opens the CommittedFile for writing.
func (s *Stores) begin(id Identity) error {
	s.identity.Store(&id)
	if id.Format < Format {
		return nil
	}
	return s.Upgrade()
}
