// Package pure groups the packages that the state machines and raftfsm share. Like the state machines, they must be
// deterministic: no clock, no goroutines, no I/O and no dependence on map iteration order.
package pure
