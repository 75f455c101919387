//go:build !race

package testenv

// Race reports whether the test runs under the race detector, which makes it several times slower.
const Race = false
