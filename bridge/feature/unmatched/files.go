package unmatched

import (
	"bufio"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const fileSuffix = ".jsonl"

// path returns the path of an account's sample file. That file holds SMS texts that matched no
// template. The file name is the hex-encoded system_id, because a system_id can contain a
// slash.
func (r *Recorder) path(account string) string {
	return filepath.Join(r.opts.Dir, hex.EncodeToString([]byte(account))+fileSuffix)
}

// writeFile replaces the file at path. It writes one line of JSON per entry. It does not call
// fsync, because that would delay Raft commits on the same disk.
func writeFile(path string, entries []entry) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "new-*"+fileSuffix) // CreateTemp uses mode 0600.
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	encoder := json.NewEncoder(w)
	for _, e := range entries {
		_ = encoder.Encode(e) // Flush reports any write error below.
	}
	if err := errors.Join(w.Flush(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// readFile adds the entries of a file to s. It skips damaged lines.
func readFile(path string, s *sample) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		var e entry
		if json.Unmarshal(lines.Bytes(), &e) == nil {
			s.add(e)
		}
	}
	return lines.Err()
}

// deleteFilesExcept deletes all sample files and temporary files, except for the paths in keep.
func (r *Recorder) deleteFilesExcept(keep map[string]bool) error {
	files, err := os.ReadDir(r.opts.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, f := range files {
		path := filepath.Join(r.opts.Dir, f.Name())
		if keep[path] || !strings.HasSuffix(path, fileSuffix) {
			continue
		}
		if removeErr := os.Remove(path); removeErr != nil {
			err = errors.Join(err, removeErr)
			continue
		}
		r.opts.Log.Info("unmatched texts deleted", "file", path)
	}
	return err
}
