package fault

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"net"
	"slices"
	"strings"
)

// FailpointVariable is the environment variable that gives a node the socket path used by ArmFailpoint.
const FailpointVariable = "FAILPOINT_SOCKET"

// CheckFailpoints returns an error that wraps ErrUnavailable if the binary was built without failpoints.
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

// Failpoint is an armed fault-injection point in the code of a running node. Package failpoint defines the names of the
// points and the actions.
type Failpoint struct {
	conn    net.Conn
	reached chan struct{}
}

// ArmFailpoint attaches an action to a failpoint until Close is called or the node's process exits.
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

// Reached returns a channel that is closed when the node hits the failpoint.
func (f *Failpoint) Reached() <-chan struct{} { return f.reached }

// Close disarms the failpoint and releases any goroutines that are blocked at it.
func (f *Failpoint) Close() error { return f.conn.Close() }
