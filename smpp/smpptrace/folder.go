package smpptrace

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// These constants limit the number and age of trace files. The files must not be kept for long,
// because they reveal senders and recipients.
const (
	maxFiles = 20
	maxAge   = 24 * time.Hour
)

// ErrNoFile is returned if a trace file does not exist or has been removed.
var ErrNoFile = errors.New("no such trace")

// A folder manages the trace files in a directory. It ignores all other files.
type folder struct{ dir string }

// create removes old traces and creates a file that only its owner can read. The first argument
// becomes part of the file name.
func (d folder) create(label string, now time.Time) (*os.File, error) {
	if err := os.MkdirAll(d.dir, 0o700); err != nil {
		return nil, err
	}
	if err := d.prune(now, maxFiles-1); err != nil {
		return nil, err
	}
	base := filepath.Join(d.dir, "trace-"+safeFileName(label)+"-"+now.UTC().Format("20060102T150405"))
	f, err := createNew(base + ".pcap")
	for n := 2; errors.Is(err, fs.ErrExist) && n <= maxFiles; n++ { // Another trace started in the same second.
		f, err = createNew(fmt.Sprintf("%s-%d.pcap", base, n))
	}
	if err != nil {
		return nil, err
	}
	if err := f.Chmod(0o600); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

func createNew(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
}

// safeFileName replaces the characters of a system_id that are unsafe in file names.
func safeFileName(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '-', r == '_':
			return r
		}
		return '_'
	}, s)
}

func isTrace(name string) bool {
	return strings.HasPrefix(name, "trace-") && strings.HasSuffix(name, ".pcap")
}

// open opens a trace file for reading. It is safe to pass an untrusted name.
func (d folder) open(name string) (*os.File, error) {
	if !isTrace(name) {
		return nil, ErrNoFile
	}
	f, err := os.OpenInRoot(d.dir, name)
	if err != nil {
		return nil, errors.Join(ErrNoFile, err)
	}
	return f, nil
}

// prune removes expired files. If too many files remain, it also removes the oldest ones.
func (d folder) prune(now time.Time, limit int) error {
	entries, err := os.ReadDir(d.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var traces []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil && isTrace(e.Name()) && info.Mode().IsRegular() {
			traces = append(traces, info)
		}
	}
	slices.SortFunc(traces, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	var errs []error
	for i, info := range traces {
		isKept := i < limit && now.Sub(info.ModTime()) <= maxAge
		if isKept {
			continue
		}
		err := os.Remove(filepath.Join(d.dir, info.Name()))
		if !errors.Is(err, fs.ErrNotExist) { // Run and Start can prune concurrently.
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
