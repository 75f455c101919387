package policy

import "holdfast.internal/internal/pure/unicode15"

// NormalEndpoints is the key under which Facts may have the normal forms of sns:Endpoint. It has no
// prefix, so no condition can name it.
const NormalEndpoints = "normal-endpoints"

// matchesNormalEndpoint reports whether a condition on sns:Endpoint lists a normal form of the endpoint.
// Only a Deny asks, so that another spelling neither evades it nor gains an Allow. A negated condition
// lists what is permitted, and so tests only the endpoint as it was sent.
func (c *Condition) matchesNormalEndpoint(r *Request, variables bool) bool {
	if c.negated || c.test == nil || !unicode15.EqualFold(c.Key, "sns:Endpoint") {
		return false
	}
	normal := *c
	normal.Key, normal.of, normal.ifExists = NormalEndpoints, forAnyValue, false
	holds, _ := normal.holds(r, variables)
	return holds
}
