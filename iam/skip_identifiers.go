package iam

// SkipIdentifiers returns s with its revision advanced by gap. The ids of new users and policies
// are derived from the revision.
func (s *State) SkipIdentifiers(gap uint64) *State {
	next := *s
	next.revision += gap
	return &next
}
