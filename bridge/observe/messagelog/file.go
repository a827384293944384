package messagelog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
)

// fileMode lets a default ACL on the directory grant a log collector read access: the group's bits
// are the ACL's mask.
const fileMode = 0o640

// A rotatingFile is a log file together with its rotated files path.1, path.2 and so on. The
// file is opened for each write, so an operator can move or delete it at any time.
type rotatingFile struct {
	path     string
	maxSize  int64
	maxFiles int
}

// append writes whole lines. After a failed write, it removes the partly written lines.
func (r *rotatingFile) append(lines []byte) error {
	size, err := r.prepare(int64(len(lines)))
	if err != nil {
		return err
	}
	f, err := os.OpenFile(r.path, os.O_RDWR|os.O_APPEND|os.O_CREATE, fileMode)
	if err != nil {
		return err
	}
	var last [1]byte
	if size == 0 {
		// Restore any permissions that the umask removed. Chmod fails if another user owns the
		// file, and that error is ignored.
		_ = f.Chmod(fileMode)
	} else if n, _ := f.ReadAt(last[:], size-1); n == 1 && last[0] != '\n' {
		lines = append([]byte{'\n'}, lines...) // End the incomplete line that a crash left behind.
	}
	if _, err = f.Write(lines); err != nil {
		err = errors.Join(err, f.Truncate(size))
	}
	return errors.Join(err, f.Close())
}

// prepare rotates the file if n more bytes do not fit. It returns the size of the file that
// will receive the bytes.
func (r *rotatingFile) prepare(n int64) (size int64, err error) {
	info, err := os.Lstat(r.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return 0, os.MkdirAll(filepath.Dir(r.path), 0o700)
	case err != nil:
		return 0, err
	case !info.Mode().IsRegular(): // Rotation must not rename a device or a symbolic link.
		return 0, fmt.Errorf("%s is not a regular file", r.path)
	case info.Size()+n > r.maxSize:
		return 0, r.rotate()
	}
	return info.Size(), nil
}

func (r *rotatingFile) rotate() error {
	// Remove surplus files. They exist if the operator has lowered max_files.
	for i := r.maxFiles; os.Remove(r.generation(i)) == nil; {
		i++
	}
	for i := r.maxFiles - 1; i > 0; i-- {
		if err := os.Rename(r.generation(i-1), r.generation(i)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (r *rotatingFile) generation(i int) string {
	if i == 0 {
		return r.path
	}
	return r.path + "." + strconv.Itoa(i)
}
