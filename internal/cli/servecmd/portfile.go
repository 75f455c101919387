package servecmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
)

// portText matches the contents of a port file: a port number, or nothing if mktemp has just created the file.
var portText = regexp.MustCompile(`^(\d{1,5}\n)?$`)

// clearPortFile removes a port file left by a killed node, so that clients do not read a stale port. It returns an
// error if the file belongs to a running node or is not a port file.
func clearPortFile(path string) error {
	errOther := errors.New("the file exists and is not a port file: choose another path")
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		_, err = os.Stat(filepath.Dir(path))
		return err
	case err != nil:
		return err
	case !info.Mode().IsRegular() || info.Size() > int64(len("65535\n")):
		return errOther
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // read-only
	if errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		return errors.New("the file is in use by a running node: stop that node or choose another path")
	}
	text, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	if !portText.Match(text) {
		return errOther
	}
	return os.Remove(path)
}

// writePortFile creates the port file atomically, and holds a lock on it until remove is called.
func writePortFile(path string, address net.Addr) (remove func() error, err error) {
	_, port, err := net.SplitHostPort(address.String())
	if err != nil {
		return nil, err
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".holdfast-port-")
	if err != nil {
		return nil, err
	}
	// Errors are ignored: the port file is still useful on a file system without locks or permissions.
	_ = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	_ = file.Chmod(0o644)
	if _, err = fmt.Fprintln(file, port); err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close(), os.Remove(file.Name()))
	}
	return func() error {
		own, err := file.Stat()
		if there, _ := os.Lstat(path); os.SameFile(own, there) { // the process that reads the file may have removed it
			err = os.Remove(path)
		}
		return errors.Join(err, file.Close())
	}, nil
}
