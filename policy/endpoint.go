package policy

import "holdfast.internal/internal/pure/unicode15"

// NormalEndpoints is the key under which Facts may supply the normalized forms of sns:Endpoint. It has no service
// prefix, so no policy condition can refer to it.
const NormalEndpoints = "normal-endpoints"

// matchesNormalEndpoint reports whether a condition on sns:Endpoint matches a normalized form of the endpoint. It is
// called only for a Deny, so respelling an endpoint can neither evade a Deny nor gain an Allow. A negated condition
// lists permitted endpoints, so it is tested only against the endpoint as it was sent.
func (c *Condition) matchesNormalEndpoint(r *Request, variables bool) bool {
	if c.negated || c.test == nil || !unicode15.EqualFold(c.Key, "sns:Endpoint") {
		return false
	}
	normal := *c
	normal.Key, normal.of, normal.ifExists = NormalEndpoints, forAnyValue, false
	holds, _ := normal.holds(r, variables)
	return holds
}
