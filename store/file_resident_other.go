//go:build !linux

package store

// ReleasePages has an effect only on Linux.
func ReleasePages(*Store) error { return nil }
