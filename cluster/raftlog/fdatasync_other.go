//go:build !linux

package raftlog

import "os"

// fdatasync also syncs the metadata, because macOS has no call that syncs only the data.
func fdatasync(f *os.File) error { return f.Sync() }
