package policy

import "slices"

// The limits of one authorization decision, across all the policies involved. A request that exceeds them is denied. A
// step is roughly one byte copied or compared.
const (
	maxSteps     = 2_000_000
	compareSteps = 32  // fixed cost of a comparison, in addition to its bytes
	lookupSteps  = 256 // cost of looking up a condition key

	maxValueSize = 8192 // maximum bytes in one value of a condition key
	maxValues    = 256  // maximum number of values of one condition key
)

// budget counts the steps spent on a decision. The count depends only on the policies and the request, so all replicas
// exceed the limit at the same point.
type budget struct {
	spent     int
	unlimited bool
}

// spend charges steps to the budget and reports whether it is still within the limit.
func (b *budget) spend(steps int) bool {
	b.spent += steps
	return !b.exceeded()
}

func (b *budget) exceeded() bool { return b.spent > maxSteps && !b.unlimited }

// admit reports whether the values of a condition key are small enough to be evaluated.
func (b *budget) admit(values []string) bool {
	if len(values) > maxValues || slices.ContainsFunc(values, func(v string) bool { return len(v) > maxValueSize }) {
		b.spent += maxSteps
	}
	return !b.exceeded()
}
