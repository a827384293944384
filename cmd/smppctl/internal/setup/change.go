package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
	"smppbridge/store"
	"smppbridge/store/filelock"
)

// A Change edits the configuration of an existing node, and replaces files that it names. The old
// contents stay only in memory, because a backup takes the whole folder.
type Change struct {
	File    string        // the configuration's absolute path
	Service bool          // the package's service runs the node, or will
	Old     *configs.Node // the settings before the change; their paths are not resolved
	Node    *configs.Node // the settings after the change; set by Prepare

	OldHash string // the [nodefiles.ConfigHash] of Old
	Hash    string // that of Node; set by Prepare

	NewCertificate bool // OpenPort has created one

	config  []byte // the file's old content
	oldText string
	editor  editor
	files   []replacement
	written []replacement
	renewed []string // the missing certificate and key that the old configuration needs too
}

// A replacement is the new content of a file, which may equal the old one.
type replacement struct {
	File           // its name is as in the configuration
	path    string // without links
	old     []byte
	existed bool
	access  permissions
}

func (r replacement) changes() bool { return !r.existed || !bytes.Equal(r.old, r.content) }

// OpenChange reads a node's configuration.
func OpenChange(file string) (_ *Change, err error) {
	c := new(Change)
	if c.File, err = filepath.Abs(file); err != nil {
		return nil, err
	}
	if c.config, err = os.ReadFile(c.File); err != nil {
		return nil, err
	}
	if c.Old, err = configs.ParseNode(c.File, c.config); err != nil {
		return nil, err
	}
	c.oldText, err = textfile.Decode(c.config)
	c.editor.text = c.oldText
	c.OldHash = nodefiles.ConfigHash(c.oldText)
	return c, err
}

func (c *Change) member() *Member { return &Member{File: c.File, Service: c.Service, Node: c.Old} }

// Path resolves a path of the configuration.
func (c *Change) Path(named string) string { return c.member().path(named) }

// Set gives a text to a setting such as "notify.daily_at".
func (c *Change) Set(key, value string) { c.editor.set(key, value) }

// Remove deletes a setting.
func (c *Change) Remove(key string) { c.editor.remove(key) }

// PutSecret gives a new content to a file that other users must not read.
func (c *Change) PutSecret(named string, content []byte) {
	c.files = append(c.files, replacement{File: File{named, content, true}})
}

// Prepare ends the edits. It reads the files that Write will replace, and checks that it may.
func (c *Change) Prepare() (err error) {
	if c.Node, err = c.editor.parse(c.File); err != nil {
		return err
	}
	c.Hash = nodefiles.ConfigHash(c.editor.text)
	_, config, err := c.member().configPermissions()
	if err != nil {
		return err
	}
	for i := range c.files {
		if err := c.readOld(&c.files[i], config); err != nil {
			return err
		}
	}
	if c.editor.text != c.oldText { // It comes last, so that it never names a missing file.
		edited := File{Name: c.File, content: []byte(c.editor.text)}
		c.files = append(c.files, replacement{File: edited, path: unit.Resolve(c.File), old: c.config, existed: true, access: config})
	}
	for _, path := range c.Paths() {
		if err := unix.Access(filepath.Dir(path), unix.W_OK); err != nil {
			return fmt.Errorf("%s: %w", filepath.Dir(path), err)
		}
	}
	return nil
}

// readOld reads a file's content and permissions. For a new file, it chooses the permissions.
func (c *Change) readOld(r *replacement, config permissions) (err error) {
	r.path = unit.Resolve(c.Path(r.Name))
	r.old, err = os.ReadFile(r.path)
	switch {
	case err == nil:
		r.existed = true
		r.access, err = permissionsOf(r.path)
		return err
	case !errors.Is(err, fs.ErrNotExist):
		return err
	case r.secret:
		r.access = c.member().secretPermissions(config)
	default:
		r.access = permissions{0o644, config.user, config.group}
	}
	return nil
}

// Paths returns the files that Write changes.
func (c *Change) Paths() (paths []string) {
	for _, r := range c.files {
		if r.changes() {
			paths = append(paths, r.path)
		}
	}
	return paths
}

// Diff returns the edits of the configuration. It omits the lines around them, which may hold
// callback.secret.
func (c *Change) Diff() (lines []string) {
	for line := range strings.Lines(policytext.Patch(c.oldText, c.editor.text)) {
		isEdit := strings.HasPrefix(line, "+") || strings.HasPrefix(line, "-")
		isHeader := strings.HasPrefix(line, "+++") || strings.HasPrefix(line, "---")
		if !isEdit || isHeader {
			continue
		}
		if secret := c.Old.Callback.Secret; secret != "" {
			line = strings.ReplaceAll(line, secret, "***")
		}
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	return lines
}

// Credentials returns the new contents of the files that the configuration expects from systemd, by
// their names in $CREDENTIALS_DIRECTORY.
func (c *Change) Credentials() map[string][]byte {
	contents := map[string][]byte{}
	for _, r := range c.files {
		if name, ok := strings.CutPrefix(r.Name, credentialsPrefix); ok {
			contents[name] = r.content
		}
	}
	return contents
}

// Check tests the whole new configuration as "smppctl config check" does. Before Write, it skips the
// files that are still to be written.
func (c *Change) Check() error {
	n, err := c.editor.parse(c.File)
	if err != nil {
		return err
	}
	n.ResolveFiles(filepath.Dir(c.File))
	var pending []string
	for _, r := range c.files {
		if r.changes() && c.written == nil {
			pending = append(pending, c.Path(r.Name))
		}
	}
	_, err = nodefiles.Check(n, pending...)
	faults := []error{err}
	// "config check" only warns of a missing credential, but the service would not start.
	for _, named := range nodefiles.UsedPaths(n) {
		path := c.Path(named)
		isMissing := c.Service && configs.IsUnresolved(named) && !slices.Contains(pending, path)
		if isMissing && !unit.Installed().PassesOtherThan(path) {
			_, err := os.ReadFile(path)
			faults = append(faults, err)
		}
	}
	return errors.Join(faults...)
}

// ErrChanged means that another program has changed a file since the Change read it, or is changing one.
var ErrChanged = i18n.Errorf("another program is changing the node's files; run this command again")

// Lock keeps other changes out of the folder until the caller calls unlock. It fails if a file has
// changed while the operator was asked.
func (c *Change) Lock() (unlock func(), err error) {
	dir, err := os.Open(filepath.Dir(c.File))
	if err != nil {
		return nil, err
	}
	lock, err := filelock.Lock(dir)
	unlock = func() { _ = lock.Close() }
	// Some network file systems cannot lock a folder. They get only the comparison.
	isLocked := errors.Is(err, filelock.ErrLocked)
	wasEdited := !holds(c.File, c.config) || slices.ContainsFunc(c.files, func(r replacement) bool { return !holds(r.path, r.old) })
	if isLocked || wasEdited {
		unlock()
		return nil, ErrChanged
	}
	return unlock, nil
}

// holds reports whether a file has the content. A missing file counts as empty.
func holds(path string, content []byte) bool {
	current, _ := os.ReadFile(path)
	return bytes.Equal(current, content)
}

// Write writes the files. After an error, the caller must call Restore.
func (c *Change) Write() error {
	for _, r := range c.files {
		if !r.changes() {
			continue
		}
		c.written = append(c.written, r) // A write can fail after it has replaced the file.
		if err := replaceFile(r.path, r.content, r.access); err != nil {
			return fmt.Errorf("%s: %w", r.path, credfile.WithoutPath(err))
		}
	}
	return nil
}

// KeepRenewed makes Restore leave a new certificate without which the old configuration cannot start.
// It reports whether there is one.
func (c *Change) KeepRenewed() bool {
	c.written = slices.DeleteFunc(c.written, func(r replacement) bool { return slices.Contains(c.renewed, r.Name) })
	return len(c.renewed) > 0
}

// Restore undoes Write. It stops at the first error, so the configuration never names a missing file.
func (c *Change) Restore() error {
	for _, r := range slices.Backward(c.written) {
		if err := r.restore(); err != nil {
			return fmt.Errorf("%s: %w", r.path, credfile.WithoutPath(err))
		}
	}
	return nil
}

func (r replacement) restore() error {
	switch {
	case holds(r.path, r.old): // The write has failed.
		return nil
	case r.existed:
		return replaceFile(r.path, r.old, r.access)
	}
	if err := os.Remove(r.path); err != nil {
		return err
	}
	return store.SyncDir(filepath.Dir(r.path))
}
