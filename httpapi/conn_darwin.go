package httpapi

import "golang.org/x/sys/unix"

// pollPeerClosed is the poll event for a peer that has closed its sending half. macOS has no
// POLLRDHUP. It builds poll on kqueue and reports the read filter's EV_EOF as POLLHUP, even
// if unread bytes remain.
const pollPeerClosed = unix.POLLHUP
