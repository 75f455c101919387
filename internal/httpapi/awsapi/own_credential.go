package awsapi

import "holdfast.internal/policy"

// RejectCredential returns err, and treats it like a bad signature: it counts against the client's address, and is
// checked again after the node has caught up. See Action.OwnCredential.
func (r *Request) RejectCredential(err error) error {
	r.decision.denied = true
	return err
}

// Facts returns the request's condition keys, for an action that evaluates a policy itself.
func (r *Request) Facts() policy.Facts { return requestFacts{r} }
