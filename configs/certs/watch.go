package certs

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
)

// checkInterval is how often the certificate files are checked for changes.
const checkInterval = 10 * time.Second

// Errors for files that are readable but unusable.
var (
	errNoCA    = i18n.Errorf("no certificate in it")
	errOpenKey = i18n.Errorf("others can read it; make it 0600, or 0640 with owner root and the node's own group")
)

// A file is a watched path, with a description for error messages.
type file struct{ what, path string }

// These constants are indexes into watcher.files and into the result of watcher.read.
const (
	certFile = iota
	keyFile
	caFile // This file is optional.
)

// A watcher watches certificate files. When they change, it validates the new contents and
// starts to use them.
type watcher struct {
	files []file
	use   func(contents [][]byte) error // validates and activates the contents
	ends  func() time.Time              // returns the expiry time of the active certificate
	log   *slog.Logger

	mu sync.Mutex
	// seen is the hash of the last contents that were read, valid or not. It is guarded by mu.
	seen  [sha256.Size]byte
	inUse [][]byte // the active contents, guarded by mu
}

// NotAfter returns the time when the active certificate expires.
func (f *watcher) NotAfter() time.Time { return f.ends() }

// Run reloads the files when they change, until ctx ends. It logs each error once.
func (f *watcher) Run(ctx context.Context) error {
	ticker := time.NewTicker(checkInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		switch changed, err := f.Reload(); {
		case err != nil && changed:
			f.log.WarnContext(ctx, "certificates not reloaded; the old ones stay in use", "err", err)
		case changed:
			f.log.InfoContext(ctx, "certificates reloaded", "file", f.files[certFile].path, "not_after", f.NotAfter())
		}
	}
}

// Reload reads the files and starts to use them if they are valid. It reports whether they have
// changed since the previous call. Invalid files cause an error on every call.
func (f *watcher) Reload() (changed bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	contents, fault := f.read()
	is := sha256.Sum256(fmt.Append(bytes.Join(contents, []byte{0}), fault))
	if fault == nil && is == f.seen {
		return false, nil
	}
	if fault == nil {
		if fault = f.use(contents); fault != nil {
			// The next Reload must report the error again. Altering the hash keeps it from
			// skipping the files as unchanged.
			is[0] ^= 1
		} else {
			f.inUse = contents
		}
	}
	changed = is != f.seen
	f.seen = is
	return changed, fault
}

// read returns the contents of the files, in the order of f.files.
func (f *watcher) read() ([][]byte, error) {
	var contents [][]byte
	for i, file := range f.files {
		b, err := os.ReadFile(file.path)
		if err == nil && i == keyFile {
			err = checkPrivate(file.path)
		}
		if err != nil {
			return contents, i18n.Errorf("read TLS %s: %w", file.what, err)
		}
		contents = append(contents, b)
	}
	return contents, nil
}

// checkPrivate refuses a world-readable key. Group access is allowed, because many systems have
// a group for TLS keys.
func checkPrivate(path string) error {
	info, err := os.Stat(path)
	if err == nil && info.Mode().Perm()&0o007 != 0 {
		err = i18n.Errorf("%s: mode %04o: %w", path, info.Mode().Perm(), errOpenKey)
	}
	return err
}

// pool parses the CA file. It fails if any PEM block is not a valid certificate. Otherwise a
// damaged CA would go unnoticed until a peer is refused.
func (f *watcher) pool(contents [][]byte) (*x509.CertPool, error) {
	pool, file, n := x509.NewCertPool(), f.files[caFile], 0
	text := credfile.PEM(contents[caFile])
	rest := text
	for {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		n++
		if block.Type != "CERTIFICATE" {
			return nil, i18n.Errorf("%s %s: item %d is a %s, not a certificate", file.what, file.path, n, block.Type)
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, i18n.Errorf("%s %s: item %d: %w", file.what, file.path, n, err)
		}
		pool.AddCert(cert)
	}
	// pem.Decode silently skips malformed blocks, so count the BEGIN lines to detect them.
	switch begun := bytes.Count(text, []byte("-----BEGIN ")); {
	case begun != n:
		return nil, i18n.Errorf("%s %s: %d PEM blocks begin, but only %d are complete", file.what, file.path, begun, n)
	case n == 0:
		return nil, cmp.Or(needsConversion(file.path, contents[caFile]), fmt.Errorf("%s %s: %w", file.what, file.path, errNoCA))
	}
	return pool, nil
}
