// Package unicode15 classifies characters and maps their case by Unicode 15.0.0, whichever Go
// version builds it. The standard library's tables change between Go releases, so replicas that
// used them in apply could disagree on a filter or a policy.
//
// Each function gives the results of its namesake in package unicode or strings of Go 1.26.
package unicode15
