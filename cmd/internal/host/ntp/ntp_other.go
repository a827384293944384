//go:build !linux

package ntp

// Synchronized always returns false here, because reading the NTP status is implemented only
// for Linux.
func Synchronized() bool { return false }
