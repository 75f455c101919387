package servecmd

import (
	"errors"
	"fmt"
	"net"
	"syscall"

	"holdfast.internal/cluster/peer"
)

func (b *broker) listen(f *serveFlags) (err error) {
	if b.apiPort, err = net.Listen("tcp", f.Listen); err != nil {
		return fmt.Errorf("open API port: %w", withPortAdvice(err, "--listen"))
	}
	b.apiPort = &retryingListener{Listener: b.apiPort, log: b.log}
	if b.adminPort, err = net.Listen("tcp", f.Admin); err != nil {
		return fmt.Errorf("open admin port: %w", withPortAdvice(err, "--admin"))
	}
	members, err := f.members()
	if err != nil || len(members) == 0 {
		return err
	}
	peerPort, err := peer.ListenTCP(f.peerAddress(members))
	if err != nil {
		if f.Peer != "" {
			return withPortAdvice(err, "--peer")
		}
		return withPortAdvice(err, "--cluster")
	}
	b.peerPort = &retryingListener{Listener: peerPort, log: b.log}
	return nil
}

func closePorts(ports ...net.Listener) error {
	var errs []error
	for _, port := range ports {
		if port == nil {
			continue
		}
		if err := port.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// withPortAdvice appends a suggested fix to the error from opening a port.
func withPortAdvice(err error, flag string) error {
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%w; stop the process that uses this port, or choose another address with %s", err, flag)
	}
	return fmt.Errorf("%w; choose another address with %s", err, flag)
}
