//go:build !(linux && amd64)

package fault

import (
	"fmt"
	"time"
)

// SkewClock returns ErrUnavailable: skewing a node's wall clock is supported only on linux/amd64.
func (n *Node) SkewClock(time.Duration) error {
	return fmt.Errorf("skew clock: %w", ErrUnavailable)
}
