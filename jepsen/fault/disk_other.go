//go:build !linux

package fault

import "fmt"

// Disk is a stub: disk faults are supported only on Linux.
type Disk struct{}

// NewDisk returns ErrUnavailable.
func NewDisk(string, int64) (*Disk, error) { return nil, fmt.Errorf("mount disk: %w", ErrUnavailable) }

// Path returns "" on this platform.
func (*Disk) Path() string { return "" }

// Image returns "" on this platform.
func (*Disk) Image() string { return "" }

// Fill returns ErrUnavailable.
func (*Disk) Fill(int64) error { return ErrUnavailable }

// Free returns ErrUnavailable.
func (*Disk) Free() error { return ErrUnavailable }

// Freeze returns ErrUnavailable.
func (*Disk) Freeze() error { return ErrUnavailable }

// Thaw returns ErrUnavailable.
func (*Disk) Thaw() error { return ErrUnavailable }

// Break returns ErrUnavailable.
func (*Disk) Break() error { return ErrUnavailable }

// Remount returns ErrUnavailable.
func (*Disk) Remount() error { return ErrUnavailable }

// Close returns ErrUnavailable.
func (*Disk) Close() error { return ErrUnavailable }
