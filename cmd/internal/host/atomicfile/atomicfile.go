// Package atomicfile replaces files so that a crash leaves either the old or the new content.
package atomicfile

import (
	"errors"
	"os"
	"path/filepath"

	"smppbridge/store"
)

// Write replaces the file at path, or the symbolic link there. The new file has mode 0600, unless
// one of the functions changes that before it gets its name.
func Write(path string, data []byte, prepare ...func(*os.File) error) error {
	temp, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	_, err = temp.Write(data)
	for _, change := range prepare {
		err = errors.Join(err, change(temp))
	}
	if err := errors.Join(err, temp.Sync(), temp.Close()); err != nil {
		return err
	}
	if err := os.Rename(temp.Name(), path); err != nil {
		return err
	}
	return store.SyncDir(filepath.Dir(path))
}
