package peer

import (
	"time"

	"golang.org/x/sys/unix"
)

// The socket option that limits how long TCP retransmits, and the unit of its value.
const (
	retransmitOption = unix.TCP_RXT_CONNDROPTIME
	retransmitUnit   = time.Second
)
