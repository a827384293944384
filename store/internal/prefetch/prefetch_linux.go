package prefetch

import (
	"os"

	"golang.org/x/sys/unix"
)

// requestSize is the number of bytes per fadvise call. It equals Linux's default readahead
// size. The kernel may read only part of a larger request.
const requestSize = 128 << 10

// minSize is the size below which a file is not prefetched. A small file can be mostly empty,
// because bbolt grows files in steps of 16 MiB.
const minSize = 32 << 20

// File asks the kernel to read a file into the page cache. The amount is limited to half of the
// machine's memory. Errors are ignored, because they affect only the speed of later reads.
func File(path string) {
	f, err := os.Open(path)
	if err != nil {
		return
	}
	defer f.Close()
	var system unix.Sysinfo_t
	info, err := f.Stat()
	if err != nil || info.Size() < minSize || unix.Sysinfo(&system) != nil {
		return
	}
	size := min(info.Size(), int64(system.Totalram)*int64(system.Unit)/2)
	for offset := int64(0); offset < size && err == nil; offset += requestSize {
		err = unix.Fadvise(int(f.Fd()), offset, requestSize, unix.FADV_WILLNEED)
	}
}
