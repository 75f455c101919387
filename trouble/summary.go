package trouble

import "iter"

// Trouble yields kind and subject of each finding that is more than advice, in the order of
// Select and without the cost of its words. A topic may have several of one kind.
func (r *Report) Trouble() iter.Seq2[string, Subject] {
	return func(yield func(string, Subject) bool) {
		for _, kind := range r.groups {
			if kind.severity == Advice {
				continue
			}
			for _, n := range kind.notes {
				if !yield(kind.name, n.subject) {
					return
				}
			}
		}
	}
}
