package target

// Condition is what one alternative of an event pattern requires of one key, as far as strings are concerned.
type Condition struct {
	Key    []string // path of member names
	Absent bool     // the key must have no value; the remaining fields are then zero

	Exact    []string // strings that the pattern lists
	Prefixes []string // every other matching string starts with one of these, which may be empty
	Matches  func(value string) bool
}
