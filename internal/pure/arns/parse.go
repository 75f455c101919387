package arns

import "strings"

// ARN is an Amazon Resource Name, split into its parts.
type ARN struct{ Partition, Service, Region, Account, Resource string }

// Parse splits an ARN without allocating. Any part may be empty, and the resource may contain colons. The state
// machines call Parse while applying the log, so the set of accepted inputs must never change.
func Parse(text string) (a ARN, ok bool) {
	rest, isARN := strings.CutPrefix(text, "arn:")
	a.Partition, rest, _ = strings.Cut(rest, ":")
	a.Service, rest, _ = strings.Cut(rest, ":")
	a.Region, rest, _ = strings.Cut(rest, ":")
	a.Account, a.Resource, ok = strings.Cut(rest, ":")
	if !isARN || !ok {
		return ARN{}, false
	}
	return a, true
}

// IsAccountID reports whether text is 12 digits.
func IsAccountID[T string | []byte](text T) bool {
	for i := range len(text) {
		if text[i] < '0' || text[i] > '9' {
			return false
		}
	}
	return len(text) == 12
}
