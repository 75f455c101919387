package fault

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// The ioctls of a mounted file system.
const (
	ioctlFreeze   = 0xc0045877 // FIFREEZE
	ioctlThaw     = 0xc0045878 // FITHAW
	ioctlShutdown = 0x8004587d // EXT4_IOC_SHUTDOWN
	shutdownNow   = 2          // EXT4_GOING_FLAGS_NOLOGFLUSH: unsynced data is lost
)

// Disk is a small ext4 file system in a loop-mounted image file. All synced data is in the image, which makes it
// possible to simulate a power failure.
type Disk struct {
	image  string
	mount  string
	frozen *os.File
}

// NewDisk creates and mounts a file system of the given size (at least 8 MiB) in dir. It needs Linux, root, loop
// devices and mkfs.ext4; without them the error wraps ErrUnavailable. The caller must Close the disk.
func NewDisk(dir string, size int64) (*Disk, error) {
	if os.Geteuid() != 0 {
		return nil, fmt.Errorf("mount disk: not root: %w", ErrUnavailable)
	}
	if _, err := os.Stat("/dev/loop-control"); err != nil {
		return nil, fmt.Errorf("mount disk: %w: %w", ErrUnavailable, err)
	}
	if _, err := exec.LookPath("mkfs.ext4"); err != nil {
		return nil, fmt.Errorf("mount disk: %w: %w", ErrUnavailable, err)
	}
	d := &Disk{image: filepath.Join(dir, "disk.img"), mount: filepath.Join(dir, "disk")}
	if err := os.Mkdir(d.mount, 0o700); err != nil {
		return nil, fmt.Errorf("create disk: %w", err)
	}
	if err := os.WriteFile(d.image, nil, 0o600); err != nil {
		return nil, fmt.Errorf("create disk: %w", err)
	}
	if err := os.Truncate(d.image, size); err != nil {
		return nil, fmt.Errorf("create disk: %w", err)
	}
	if err := command(context.Background(), "mkfs.ext4", "-q", "-F", "-m", "0", d.image); err != nil {
		return nil, fmt.Errorf("create disk: %w", err)
	}
	if err := d.attach(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return d, nil
}

// attach mounts the image through a fresh loop device. A mount namespace created since the previous mount keeps the old
// file system and its loop device alive, and mount would otherwise reuse them.
func (d *Disk) attach() error {
	output, err := detach(exec.Command("losetup", "--find", "--show", d.image)).Output()
	if err != nil {
		return fmt.Errorf("losetup %s: %w", d.image, err)
	}
	device := strings.TrimSpace(string(output))
	err = command(context.Background(), "mount", "-o", "noatime", device, d.mount)
	return errors.Join(err, command(context.Background(), "losetup", "--detach", device)) // takes effect at unmount
}

// Path returns where the file system is mounted.
func (d *Disk) Path() string { return d.mount }

// Image returns the file that holds the raw volume.
func (d *Disk) Image() string { return d.image }

// Fill allocates a ballast file that leaves only left bytes free, so that writes fail with ENOSPC. Free undoes it.
func (d *Disk) Fill(left int64) error {
	var s unix.Statfs_t
	if err := unix.Statfs(d.mount, &s); err != nil {
		return fmt.Errorf("fill disk: %w", err)
	}
	f, err := os.Create(d.ballast())
	if err != nil {
		return fmt.Errorf("fill disk: %w", err)
	}
	size := max(int64(s.Bavail)*s.Frsize-left, 0)
	if size > 0 {
		err = unix.Fallocate(int(f.Fd()), 0, 0, size)
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("fill disk with %d bytes: %w", size, err)
	}
	return nil
}

// Free removes the ballast file that Fill created.
func (d *Disk) Free() error {
	if err := os.Remove(d.ballast()); err != nil {
		return fmt.Errorf("free disk: %w", err)
	}
	return nil
}

func (d *Disk) ballast() string { return filepath.Join(d.mount, "ballast") }

// Freeze simulates a stalled disk: every write and sync blocks until Thaw.
func (d *Disk) Freeze() error {
	f, err := os.Open(d.mount)
	if err != nil {
		return fmt.Errorf("freeze disk: %w", err)
	}
	if err := unix.IoctlSetInt(int(f.Fd()), ioctlFreeze, 0); err != nil {
		return errors.Join(fmt.Errorf("freeze disk: %w", err), f.Close())
	}
	d.frozen = f
	return nil
}

// Thaw undoes Freeze.
func (d *Disk) Thaw() error {
	if d.frozen == nil {
		return nil
	}
	err := errors.Join(unix.IoctlSetInt(int(d.frozen.Fd()), ioctlThaw, 0), d.frozen.Close())
	d.frozen = nil
	if err != nil {
		return fmt.Errorf("thaw disk: %w", err)
	}
	return nil
}

// Break discards unsynced data and makes every later read, write and sync fail with EIO, including on files that are
// already open. Remount then restores the disk as after a power failure. A sync that is in progress during Break may
// report success for lost data (the kernel did so in 7 of 150 tries), so pause the process first when simulating a
// power failure.
func (d *Disk) Break() error {
	f, err := os.Open(d.mount)
	if err != nil {
		return fmt.Errorf("break disk: %w", err)
	}
	err = unix.IoctlSetPointerInt(int(f.Fd()), ioctlShutdown, shutdownNow)
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("break disk: %w", err)
	}
	return nil
}

// Remount unmounts and mounts the disk, which replays its journal. No process may have files open on it.
func (d *Disk) Remount() error {
	if err := d.unmount(); err != nil {
		return fmt.Errorf("remount disk: %w", err)
	}
	if err := d.attach(); err != nil {
		return fmt.Errorf("remount disk: %w", err)
	}
	return nil
}

// Close thaws and unmounts the disk. The image file is kept for inspection.
func (d *Disk) Close() error {
	thawed := d.Thaw()
	if err := d.unmount(); err != nil {
		return errors.Join(thawed, fmt.Errorf("close disk: %w", err))
	}
	return thawed
}

func (d *Disk) unmount() error {
	return whileBusy(func() error { return unix.Unmount(d.mount, 0) })
}
