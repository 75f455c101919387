package sns

import "math"

// An evaluation counts what it does, in bytes examined: a byte that is compared by itself is 1, and takes
// one or two nanoseconds. The count never includes parsing, so it does not depend on what a process has cached.
// It decides how far a log entry gets, so changing how anything is counted needs a new state version.
const (
	valueCost      = 16 // of trying conditions on a value
	comparisonCost = 8  // of one operand, besides its bytes
	nameCost       = 16 // of looking up one name of a key, besides its bytes
	arrayCost      = 32 // of placing a value or an element in its array
	decodeCost     = 4  // of a character outside ASCII whose case is ignored, besides its bytes
	bytesPerBlock  = 16 // that are compared at once, and count as one

	examinedPerStep = 1024
)

// byteCostVersion is the state version from which filter policies are charged for the bytes that they
// examine, and stop at maxExamined.
const byteCostVersion = 6

// maxExamined bounds one evaluation of a filter policy. Past it the message is delivered, because a
// filtered message would be lost. It suffices to try 150 alternatives on 50,000 short values.
const maxExamined = 320 << 20

// unlimited is the limit of an evaluation that must finish.
const unlimited = math.MaxInt

// valuesPerStep is how much Payload.Work makes a step before byteCostVersion.
const valuesPerStep = 64

// parseCharges records for which scopes of each Message.Variant the current turn of a fan-out has paid
// for parsing. Every turn pays, because a replica that has restarted parses again.
type parseCharges [SQS + 1][MessageBodyScope + 1]bool

// evaluate holds the publish against the filter policy of a subscription, and spends the steps that it takes.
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
