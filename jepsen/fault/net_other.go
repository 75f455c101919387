//go:build !linux

package fault

import (
	"context"
	"fmt"
	"net"
)

// Network is a stub: virtual networks are supported only on Linux.
type Network struct{}

// Host is one host of a Network.
type Host struct{}

// NewNetwork returns ErrUnavailable.
func NewNetwork(int, uint64) (*Network, error) {
	return nil, fmt.Errorf("create network: %w", ErrUnavailable)
}

// Host returns nil on this platform.
func (*Network) Host(int) *Host { return nil }

// Set does nothing on this platform.
func (*Network) Set(_, _ *Host, _ Link) {}

// Isolate does nothing on this platform.
func (*Network) Isolate(*Host, ...*Host) {}

// Heal does nothing on this platform.
func (*Network) Heal() {}

// Close does nothing on this platform.
func (*Network) Close() {}

// Address returns "" on this platform.
func (*Host) Address() string { return "" }

// Dial returns ErrUnavailable.
func (*Host) Dial(context.Context, string, string) (net.Conn, error) { return nil, ErrUnavailable }

// Listen returns ErrUnavailable.
func (*Host) Listen(string, string) (net.Listener, error) { return nil, ErrUnavailable }

func (*Host) inside(func() error) error { return ErrUnavailable }
