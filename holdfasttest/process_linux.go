package holdfasttest

import "syscall"

// endWithParent makes the kernel stop the broker if the test process exits without cleanup, such as on a timeout.
func endWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM} }
