package metricquery

import "fmt"

// Limits of one GetMetricData request.
const (
	MaxQueries          = 500
	MaxExpressionLength = 2048 // in characters
	maxNesting          = 32   // nesting depth of parentheses, lists, calls and signs in an expression
	maxTokens           = 20_000
	maxLabelLength      = 1024 // in bytes, before variables are expanded
	MaxSearchResults    = 500  // metrics returned by one SEARCH

	// maxSteps bounds CPU time. One step is listing, reading or computing one time series, which has a few hundred
	// periods at most.
	maxSteps = 50_000
	// maxMemory bounds the bytes of all time series and labels, including intermediate results and the
	// encoded labels.
	maxMemory = 32 << 20
)

// Limits per alarm. The metric and expression limits match AWS.
const (
	maxAlarmMetrics     = 10
	maxAlarmExpressions = 10
	maxAlarmSteps       = 500
)

// Error describes an invalid query, in a message meant for the client.
type Error struct{ Message string }

func (e *Error) Error() string { return e.Message }

func errorf(format string, args ...any) error {
	return &Error{fmt.Sprintf(format, args...)}
}

func unsupported(what string) error {
	return errorf("Holdfast does not support %s.", what)
}

// cost counts the work and the memory of an evaluation.
type cost struct {
	steps, maxSteps  int
	memory, reserved int
	reserve          func(bytes int) error // may be nil
}

func (c *cost) step(n int) error {
	if c.steps += n; c.steps > c.maxSteps {
		return errorf("The queries exceed the limit of %d operations on time series. Use fewer metrics or simpler expressions.", c.maxSteps)
	}
	return nil
}

// allocate charges bytes against the memory limit. Call it before making the allocation.
func (c *cost) allocate(bytes int) error {
	const unreserved = 16 << 10
	if c.memory += bytes; c.memory > maxMemory {
		return errorf("The queries exceed the limit of %d MiB of time series. Use fewer metrics, a shorter time range or a longer period.", maxMemory>>20)
	}
	if c.reserve == nil || c.memory <= max(c.reserved, unreserved) {
		return nil
	}
	c.reserved = min(2*c.memory, maxMemory)
	return c.reserve(c.reserved)
}
