package httpapi

import "golang.org/x/sys/unix"

// pollPeerClosed is the poll event for a peer that has closed its sending half.
const pollPeerClosed = unix.POLLRDHUP
