//go:build race

package cluster

import "runtime"

// Run on one thread. In Go 1.26, all timers of a synctest bubble share one race detector context, which crashes when
// two threads fire timers at once (golang/go#78156), as the nodes' tickers often would. The detector tracks
// synchronization, so it still finds races on one thread.
func init() { runtime.GOMAXPROCS(1) }
