package sns

import "math"

// An evaluation measures its work in bytes examined. Comparing a single byte counts as 1, and takes one or two
// nanoseconds. Parsing is never included, so the count does not depend on what a process has cached. The count
// determines how much fan-out fits into a log entry, so changing any of these costs requires a new state version.
const (
	valueCost      = 16 // cost of testing one value against a list of conditions
	comparisonCost = 8  // cost per operand, in addition to its bytes
	nameCost       = 16 // cost of looking up one name of a key, in addition to its bytes
	arrayCost      = 32 // cost of locating a value or element in its array
	decodeCost     = 4  // extra cost per non-ASCII character compared case-insensitively
	bytesPerBlock  = 16 // bytes that are compared at once, and count as one

	examinedPerStep = 1024
)

// byteCostVersion is the state version from which filter policies are charged for the bytes that they examine, and
// evaluations stop at maxExamined.
const byteCostVersion = 6

// maxExamined limits the bytes examined by one evaluation of a filter policy. Past the limit the message is delivered,
// because filtering it out would lose it. The limit is enough to try 150 alternatives on 50,000 short values.
const maxExamined = 320 << 20

// unlimited is the limit of an evaluation that must finish.
const unlimited = math.MaxInt

// valuesPerStep is the Payload.Work that counts as one step in state versions before byteCostVersion.
const valuesPerStep = 64

// parseCharges records, by Message.Variant and filter scope, whether the current turn of a fan-out has been charged for
// parsing. Every turn is charged, because a replica that has restarted must parse again.
type parseCharges [SQS + 1][MessageBodyScope + 1]bool

// evaluate matches the publish against a subscription's filter policy, and deducts the steps used from left.
func (f *fanOut) evaluate(version uint32, sub *subscription, left *int) FilterOutcome {
	if sub.more == nil || sub.more.filter == nil {
		return Matched
	}
	policy, variant := sub.more.filter, f.stored.Message.Variant(sub.protocol)
	if f.payloads[variant] == nil {
		f.payloads[variant] = payloadOf(&f.stored.Message, sub.protocol)
	}
	m := f.payloads[variant]
	work, examined := m.work, m.examined
	if version < byteCostVersion {
		outcome := policy.Evaluate(m)
		spend(left, (m.work-work)/valuesPerStep)
		return outcome
	}
	if charged := &f.charged[variant][policy.scope]; !*charged {
		*charged = true
		spend(left, m.size(policy.scope)/parsedBytesPerStep)
	}
	outcome := policy.evaluate(m, maxExamined)
	spend(left, (m.examined-examined)/examinedPerStep)
	return outcome
}
