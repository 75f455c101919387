package events

// Error is the error returned by a failed command.
type Error struct{ Code string }

// Error codes. They are persisted, so their values must never change.
const (
	BusNotFound    = "BusNotFound"
	RuleNotFound   = "RuleNotFound"
	BusExists      = "BusExists"
	IsDefaultBus   = "IsDefaultBus" // the default bus cannot be deleted
	BusHasRules    = "BusHasRules"
	RuleHasTargets = "RuleHasTargets"
	TooManyBuses   = "TooManyBuses"
	TooManyRules   = "TooManyRules"
	TooManyTargets = "TooManyTargets"
	TooManyTags    = "TooManyTags"
	TooMuchMemory  = "TooMuchMemory"
	Invalid        = "Invalid" // a pattern or input does not compile, which the proposer should have checked
	Internal       = "Internal"
)

func (e *Error) Error() string { return "events: " + e.Code }

// ErrorCode implements awsapi.ServiceError.
func (e *Error) ErrorCode() string { return e.Code }
