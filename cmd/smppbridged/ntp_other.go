//go:build !linux

package main

// ntpSynchronized returns false: the status of NTP is only read on Linux.
func ntpSynchronized() bool { return false }
