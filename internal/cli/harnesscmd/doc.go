// Package harnesscmd has the commands jepsen and bench.
package harnesscmd
