//go:build !linux

package prefetch

// File does nothing on this system.
func File(path string) {}
