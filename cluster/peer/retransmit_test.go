package peer

import (
	"net"
	"syscall"
	"testing"
	"time"
)

func TestAcceptedConnectionLimitsRetransmission(t *testing.T) {
	ln, err := ListenTCP("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	client, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	conn, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	raw, err := conn.(syscall.Conn).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	var value int
	raw.Control(func(fd uintptr) { value, err = syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, retransmitOption) })
	if got := time.Duration(value) * retransmitUnit; err != nil || got != unacknowledged {
		t.Errorf("got %v, %v, want %v", got, err, unacknowledged)
	}
}
