package service

import (
	"os"
	"syscall"
	"time"
)

// timerSlack equals the resolution of Go's timers in an idle process.
const timerSlack = time.Millisecond

// RaiseTimerSlack lets the kernel delay the timed sleeps of all current and future threads by
// timerSlack. It never delays a thread that waits for the network, the disk or another thread.
//
// While any goroutine runs or waits for the disk, the Go runtime's monitor thread (sysmon) wakes
// up every 70 µs. At a few hundred messages per second, these wakeups use a sixth of a node's
// processor time. With the slack, the thread wakes up about once per message.
//
// In a program that uses cgo, Go cannot reach all threads, and the error matches errors.ErrUnsupported.
func RaiseTimerSlack() error {
	if _, _, errno := syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(timerSlack), 0); errno != 0 {
		return os.NewSyscallError("prctl", errno)
	}
	return nil
}
