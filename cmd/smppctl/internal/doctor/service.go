package doctor

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/cmd/internal/runas"
	"smppbridge/cmd/internal/unit"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
)

// A Service is the systemd service that runs a node.
type Service struct {
	Unit     unit.Unit
	User     runas.User
	UserName string
	Active   bool
	Enabled  bool
}

// InstalledService returns the packaged service, or nil if its user is root or does not exist.
func InstalledService() *Service { return serviceOf(unit.Installed()) }

func serviceOf(u unit.Unit) *Service {
	s := &Service{Unit: u, Active: unit.Is("active"), Enabled: unit.Is("enabled")}
	s.UserName = s.Unit.User()
	var err error
	if s.User, err = runas.Lookup(s.UserName); err != nil || s.User.ID == 0 {
		return nil
	}
	for _, group := range s.Unit.Words("Group", "SupplementaryGroups") {
		s.User.Join(group)
	}
	return s
}

// shareCommand returns the command that lets the service read a file, even a secret one.
func (s *Service) shareCommand(file string) string {
	return fmt.Sprintf("chown root:%s %s && chmod 0640 %[2]s", s.User.GroupName(), wording.ShellWord(file))
}

// checkService tries the node's files and folders as the service's user. Root, who runs the other
// checks, can open them all.
func (d *doctor) checkService() {
	if d.Service == nil {
		return
	}
	if d.runsWithoutService() { // The cures could take its files away.
		d.add(Warn, "configuration", d.sprintf("the files were not tried as the service's user"), d.sprintf(otherRunnerAdvice))
		return
	}
	if d.Service.User.Try(func() {}) != nil {
		d.add(Warn, "configuration", d.sprintf("the files were not tried as the service's user"), d.sprintf("Run this command with sudo."))
		return
	}
	result := Fail
	if d.Service.Unit.Systemd == 0 {
		result = Warn // Another user may run the node.
	}
	for _, file := range d.serviceFiles() {
		d.tryFile(result, file, unix.R_OK)
	}
	if program := d.Service.Unit.Program; filepath.IsAbs(program) {
		d.tryFile(result, program, unix.X_OK)
	}
	if d.running.DataDir != "" {
		result = Warn // The node runs without the file.
	}
	if d.tryFolder(result, d.cfg.DataDir) && d.isOwnFolder(d.cfg.DataDir) {
		d.tryContent(result, d.cfg.DataDir)
	}
	// A node sends also without its message log.
	log := cmp.Or(d.cfg.MessageLog.File, filepath.Join(unit.LogsDir, "messages.log"))
	if d.cfg.MessageLog.Enabled && d.tryFolder(Warn, filepath.Dir(log)) {
		d.tryContent(Warn, log)
	}
}

// runsWithoutService reports whether something else runs the node, or has run it as another user.
func (d *doctor) runsWithoutService() bool {
	s := d.Service
	if s.Active || d.running.DataDir != "" {
		return !s.Active
	}
	owner, _ := runas.Owner(d.cfg.DataDir) // After an error, it is root.
	isForeign := isDir(d.cfg.DataDir) && owner.ID != 0 && owner.ID != s.User.ID
	return isForeign && !s.Enabled && s.Unit.Managed(d.cfg.DataDir) == ""
}

// serviceFiles returns the files that the service opens by itself. For the others, it checks that
// systemd passes them.
func (d *doctor) serviceFiles() (files []string) {
	dir, _ := filepath.Abs(filepath.Dir(d.File)) // The file has been read.
	named := []string{filepath.Base(d.File), d.written.Notify.URLFile}
	if oidc := d.written.HTTP.OIDC; oidc.Issuer != "" {
		named = append(named, oidc.ClientSecretFile)
	}
	for _, used := range nodefiles.UsedFiles(d.written) {
		named = append(named, used...)
	}
	slices.Sort(named)
	for _, file := range slices.Compact(named) {
		name := filepath.Base(file)
		switch {
		case file == "":
		case filepath.IsAbs(file):
			files = append(files, file)
		case !configs.IsUnresolved(file):
			files = append(files, filepath.Join(dir, file))
		case d.Service.Unit.ReadsOwnSecrets():
			files = append(files, filepath.Join(dir, name))
		case d.Service.Unit.Omits(name):
			line := "LoadCredential=" + name + ":" + filepath.Join(dir, name)
			d.add(Fail, "configuration", d.sprintf("the service's user cannot read %s", file), d.sprintf(editAdvice, line))
		}
	}
	if policy, _ := filepath.Abs(d.cfg.Policy.File); slices.Contains(files, policy) {
		source, _ := configs.ReadPolicySource(policy) // checkPolicy reports this error.
		files = append(files, source.Files...)
	}
	slices.Sort(files)
	return slices.Compact(files)
}

const (
	editAdvice   = "Run `systemctl edit smppbridged`, and add this line below [Service]: %s"
	hiddenAdvice = "Move it. The service sees nothing in /home, /root, /tmp and /var/tmp."
	parentAdvice = "Move it, or open the way to it: chmod a+x %s"

	otherRunnerAdvice = "The service does not seem to run this node. If it should, stop the node, run `systemctl enable smppbridged`, and run this command again."
)

func (d *doctor) tryFile(result, file string, access uint32) {
	info, err := os.Stat(file)
	if err != nil {
		return // The check of its content reports that.
	}
	var advice string
	switch parent := d.closedParent(file); {
	case d.Service.Unit.Hides(file):
		advice = d.sprintf(hiddenAdvice)
	case parent != "":
		advice = d.sprintf(parentAdvice, wording.ShellWord(parent))
	case !d.denied(file, access):
		return
	case info.IsDir(), access == unix.X_OK:
		advice = d.sprintf("Run: %s", fmt.Sprintf("chgrp %s %s && chmod g+rx %[2]s", d.Service.User.GroupName(), wording.ShellWord(file)))
	default:
		advice = d.sprintf("Run: %s", d.Service.shareCommand(file))
	}
	d.add(result, "configuration", d.sprintf("the service's user cannot read %s", file), advice)
}

// tryFolder reports whether the service can create files in dir.
func (d *doctor) tryFolder(result, dir string) bool {
	existing := dir
	for errors.Is(unix.Access(existing, unix.F_OK), fs.ErrNotExist) && existing != filepath.Dir(existing) {
		existing = filepath.Dir(existing)
	}
	systemdMakesIt := d.Service.Unit.Managed(dir) != d.Service.Unit.Managed(existing)
	var advice string
	closed := d.denied(existing, unix.W_OK|unix.X_OK)
	switch parent := d.closedParent(existing); {
	case systemdMakesIt:
		return true
	case d.Service.Unit.Hides(dir):
		advice = d.sprintf(hiddenAdvice)
	case parent != "":
		advice = d.sprintf(parentAdvice, wording.ShellWord(parent))
	case closed && !d.isOwnFolder(dir):
		advice = d.sprintf("Other programs may use this folder. In %s, put %s in its place, and run this command again.", d.File, filepath.Join(dir, "smppbridge"))
	case closed:
		advice = d.sprintf("Run: %s", "install -d -m 0700 "+wording.ShellWord(dir)+" && "+d.Service.giveCommand(dir+"/"))
	case d.Service.Unit.Protects(dir):
		target, _ := filepath.EvalSymlinks(existing)                   // It exists.
		advice = d.sprintf(editAdvice, "ReadWriteDirectories="+target) // Every systemd knows this name.
	default:
		return true
	}
	d.add(result, "disk", d.sprintf("the service's user cannot write %s", dir), advice)
	return false
}

// isOwnFolder reports whether dir can be given to the service with all its content.
func (d *doctor) isOwnFolder(dir string) bool {
	entries, err := os.ReadDir(dir)
	isNew := errors.Is(err, fs.ErrNotExist) || len(entries) == 0 && dir == d.cfg.DataDir
	hasState := unix.Access(filepath.Join(dir, "state.db"), unix.F_OK) == nil
	return isNew || hasState || d.isCore(dir) || filepath.Base(dir) == "smppbridge"
}

// isCore reports whether path is, or lies in, one of the entries of the data directory that hold the
// messages. Any other entry may be the operator's, such as a copy or a link to the backups.
func (d *doctor) isCore(path string) bool {
	relative, _ := filepath.Rel(d.cfg.DataDir, path) // After an error, it is empty.
	first, _, _ := strings.Cut(relative, "/")
	return slices.Contains([]string{"state.db", "raft", "journal", "spool"}, first)
}

// giveCommand returns the command that makes a file, or a folder with its content, the service's own.
func (s *Service) giveCommand(path string) string {
	return fmt.Sprintf("chown -R %s: %s && chmod -R u+rwX %[2]s", s.UserName, wording.ShellWord(path))
}

// tryContent reports the first file at or below root that the service cannot change. It prefers
// a core file, and only warns of another.
func (d *doctor) tryContent(result, root string) {
	if isDir(root) {
		root = filepath.Clean(root) + "/" // The walk and chown then follow a link.
	}
	var found string
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // A running node deletes files.
		case entry.Name() == "lost+found":
			return fs.SkipDir
		case entry.Type() == fs.ModeSocket: // A starting node replaces it.
		case entry.Type() == fs.ModeSymlink && filepath.Dir(path) == filepath.Clean(d.cfg.DataDir) && path != root:
			// The journal or Raft's log can have a disk of its own.
			if d.isCore(path) && (!isDir(path) || d.tryFolder(result, path)) {
				d.tryContent(result, path)
			}
		case !d.denied(path, unix.R_OK|unix.W_OK):
		case d.isCore(path):
			found = path
			return fs.SkipAll
		default:
			found = cmp.Or(found, path)
		}
		return nil
	})
	if !d.isCore(found) {
		result = Warn
	}
	if found != "" {
		d.add(result, "disk", d.sprintf("the service's user cannot write %s", found), d.sprintf("Run: %s", d.Service.giveCommand(root)))
	}
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// closedParent returns the topmost folder on the way to path that the service cannot pass, or "".
func (d *doctor) closedParent(path string) (closed string) {
	if d.Service.Unit.Managed(path) != "" {
		return ""
	}
	target, _ := filepath.EvalSymlinks(path) // After an error, it has no parents.
	for _, dir := range []string{path, target} {
		for dir = filepath.Dir(dir); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if d.denied(dir, unix.X_OK) {
				closed = dir
			}
		}
	}
	return closed
}

// denied reports whether the service's user lacks the given access to path.
func (d *doctor) denied(path string, access uint32) (denied bool) {
	from := unix.AT_FDCWD
	if managed := d.Service.Unit.Managed(path); managed != "" {
		if owner, _ := runas.Owner(managed); owner.ID != d.Service.User.ID {
			return false // systemd will change the owner.
		}
		// The folder lies in /var/lib/private, which only root and the running service can pass.
		dir, err := os.Open(managed)
		if err != nil {
			return false
		}
		defer dir.Close()
		from = int(dir.Fd())
		path, _ = filepath.Rel(managed, path) // The path is inside.
	}
	_ = d.Service.User.Try(func() { // checkService has seen that this works.
		denied = errors.Is(unix.Faccessat(from, path, access, 0), fs.ErrPermission)
	})
	return denied
}
