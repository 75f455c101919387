// Package sigv4 verifies and makes AWS signatures of version 4, in the Authorization header and
// in presigned URLs. It knows no keys and no clock: its caller looks up the key between two steps.
//
//	var s sigv4.Signature
//	err := s.Parse(request)                // is it well-formed?
//	key := keys[string(s.KeyID)]           // if s.Present()
//	err = s.Verify(request, key, expected) // scope, time, signature
//
// That is the order in which AWS refuses, and the texts of an [Error] are AWS's.
//
// The signer of the AWS SDK is no verifier: it chooses by itself which headers to sign, and knows
// one canonical form where clients have several (canonical.go). With a [Signature] that is used
// again, a request without a query that is signed as it arrives rarely allocates.
package sigv4
