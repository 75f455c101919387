package fault

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"net"
	"slices"
	"strings"
)

// FailpointVariable names the socket for ArmFailpoint in the environment of a node.
const FailpointVariable = "FAILPOINT_SOCKET"

// CheckFailpoints returns an error that wraps ErrUnavailable if a program has no failpoints.
func CheckFailpoints(binary string) error {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" && slices.Contains(strings.Split(s.Value, ","), "failpoint") {
			return nil
		}
	}
	return fmt.Errorf("the binary was built without -tags failpoint: %w", ErrUnavailable)
}

// Failpoint is a place in the code of a running node at which something is to happen. Package
// failpoint has the names and actions.
type Failpoint struct {
	conn    net.Conn
	reached chan struct{}
}

// ArmFailpoint gives a point an action, until Close or the end of the process.
func ArmFailpoint(ctx context.Context, socket, point, action string) (*Failpoint, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, fmt.Errorf("arm failpoint %s: %w", point, err)
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err = fmt.Fprintln(conn, point, action); err == nil {
		_, err = conn.Read(make([]byte, 1))
	}
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("arm failpoint %s with %q: %w", point, action, err)
	}
	f := &Failpoint{conn: conn, reached: make(chan struct{})}
	go func() {
		if _, err := conn.Read(make([]byte, 1)); err == nil {
			close(f.reached)
		}
	}()
	return f, nil
}

// Reached is closed when the node has come to the point.
func (f *Failpoint) Reached() <-chan struct{} { return f.reached }

// Close takes the action away, and lets go on what waits at the point.
func (f *Failpoint) Close() error { return f.conn.Close() }
