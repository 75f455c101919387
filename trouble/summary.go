package trouble

import "iter"

// Trouble yields the kind and subject of each finding more severe than advice, in the same order as Select, without the
// cost of formatting its text. A topic may have several findings of one kind.
func (r *Report) Trouble() iter.Seq2[string, Subject] {
	return func(yield func(string, Subject) bool) {
		for f := range r.Summaries() {
			if !yield(f.Kind, f.Subject) {
				return
			}
		}
	}
}

// Summaries yields the same findings as Trouble, with only Kind, Severity and Subject set.
func (r *Report) Summaries() iter.Seq[Finding] {
	return func(yield func(Finding) bool) {
		for _, kind := range r.groups {
			if kind.severity == Advice {
				continue
			}
			for _, n := range kind.notes {
				if !yield(Finding{Kind: kind.name, Severity: kind.severity, Subject: n.subject}) {
					return
				}
			}
		}
	}
}
