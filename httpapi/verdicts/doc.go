// Package verdicts remembers what package policy has worked out, in bounded memory and without
// changing any answer.
//
//	callers.go  users with their policies parsed
//	cache.go    verdicts, with the facts that they have read
package verdicts
