// Package sigv4 verifies and creates AWS Signature Version 4 signatures, in the Authorization header and in presigned
// URLs. It has no key store and no clock. The caller looks up the key between two steps:
//
//	var s sigv4.Signature
//	err := s.Parse(request)                // is it well-formed?
//	key := keys[string(s.KeyID)]           // if s.Present()
//	err = s.Verify(request, key, expected) // scope, time, signature
//
// AWS makes its checks in the same order, and an [Error] has AWS's text.
//
// The AWS SDK's signer cannot be used to verify: it chooses which headers to sign, and knows only one of the canonical
// forms that clients use (canonical.go). If a [Signature] is reused, verification rarely allocates for a request that
// has no query and arrives exactly as it was signed.
package sigv4
