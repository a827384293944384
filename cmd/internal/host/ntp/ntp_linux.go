package ntp

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// timesyncFile is the file that systemd-timesyncd touches after each synchronisation of the
// clock.
const timesyncFile = "/run/systemd/timesync/synchronized"

// Synchronized reports whether NTP has synchronised the machine's clock. If the clock is set by
// hand, the kernel marks it as unsynchronised again.
func Synchronized() bool {
	var status unix.Timex // Modes is zero, so Adjtimex changes nothing
	if state, err := unix.Adjtimex(&status); err == nil {
		return state != unix.TIME_ERROR
	}
	// Adjtimex fails under systemd's ProtectClock option. In that case, check whether
	// timesyncFile was touched recently.
	info, err := os.Stat(timesyncFile)
	return err == nil && time.Since(info.ModTime()).Abs() < 30*time.Second
}
