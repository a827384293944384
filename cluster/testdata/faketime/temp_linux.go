package faketime

import (
	"os"

	"golang.org/x/sys/unix"
)

const (
	memoryDir = "/dev/shm"
	minRoom   = 4 << 30 // With much less, nodes would report a full disk. A container often has 64 MiB.
)

// tempRoot returns the value for GOTMPDIR. It prefers memory, where a sync costs nothing.
func tempRoot() string {
	var fs unix.Statfs_t
	usable := unix.Statfs(memoryDir, &fs) == nil && unix.Access(memoryDir, unix.W_OK) == nil
	if usable && fs.Bavail*uint64(fs.Bsize) >= minRoom {
		return memoryDir
	}
	return os.Getenv("GOTMPDIR")
}
