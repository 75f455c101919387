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

// portText is what a port file has, or one that mktemp has made for it.
var portText = regexp.MustCompile(`^(\d{1,5}\n)?$`)

// clearPortFile removes the port file that a killed node has left, so that nobody takes it for
// this node's. It refuses that of a running node, and any other file.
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
	defer file.Close() //nolint:errcheck // only read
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

// writePortFile has the file appear whole. It is locked until it is removed.
func writePortFile(path string, address net.Addr) (remove func() error, err error) {
	_, port, err := net.SplitHostPort(address.String())
	if err != nil {
		return nil, err
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".holdfast-port-")
	if err != nil {
		return nil, err
	}
	// The file is of use on a file system without locks or modes too.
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
		if there, _ := os.Lstat(path); os.SameFile(own, there) { // its reader may have removed it
			err = os.Remove(path)
		}
		return errors.Join(err, file.Close())
	}, nil
}
