package invocation

import (
	"iter"
	"strings"

	"holdfast.internal/delivery"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
)

// Entries yields the names of the entries of the lambda setting, in any order.
func (d *Directory) Entries() iter.Seq[string] {
	return parse(delivery.Rules(d.Settings.Delivery)).Entries()
}

// ARNs returns the ARNs on which an explicit Deny blocks an invocation: the function as its invoker names it and, if a
// qualifier falls back to the function's URL, also without the qualifier.
func (f *Function) ARNs(scope arns.Scope) []string {
	all := []string{scope.Function(arns.Key{Account: f.Account, Name: f.Name})}
	if _, entry := binding.SplitEntry(f.Entry.Entry); strings.Contains(f.Name, ":") && entry != f.Name {
		all = append(all, f.Key().ARN(scope))
	}
	return all
}
