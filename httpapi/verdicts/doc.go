// Package verdicts caches the results of package policy, in bounded memory and without changing any result.
//
//	callers.go  users with their parsed policies
//	cache.go    authorization verdicts, with the facts (condition keys) that they depend on
package verdicts
