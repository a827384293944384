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

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/host/runas"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/configs"
	"smppbridge/configs/shell"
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

// UnreadableFiles returns a finding for each configured file that o.Service cannot read.
func UnreadableFiles(o Options) []Finding {
	d := &doctor{Options: o}
	if d.checkConfiguration() {
		d.checkService()
	}
	return slices.DeleteFunc(d.findings, func(f Finding) bool { return f.Result != Fail || f.Check != "configuration" })
}

// shareCommand returns the command that lets the service read a file, even a secret one.
func (s *Service) shareCommand(file string) string {
	return fmt.Sprintf("chown root:%s %s && chmod 0640 %[2]s", s.User.GroupName(), targetWord(file))
}

// shareSecretCommand is like shareCommand, for a file that must be private. Root's commands accept no
// other group than the packaged user's, so another user must own the file.
func (s *Service) shareSecretCommand(file string) string {
	if s.UserName == runas.ServiceUser {
		return s.shareCommand(file)
	}
	return fmt.Sprintf("chown %s: %s && chmod 0400 %[2]s", s.UserName, targetWord(file))
}

// targetWord returns the shell word for the place that path leads to. A command that changes an owner
// must show what it changes.
func targetWord(path string) string { return shell.Quote(unit.Resolve(path)) }

// checkServiceState reports a service that does not stay up, whatever the cause.
func (d *doctor) checkServiceState() {
	var lastError string
	if d.State.LastError != "" {
		lastError = "\n" + d.sprintf("last error: %s", d.State.LastError)
	}
	switch {
	case d.State.Restarting:
		d.add(Fail, "node", d.sprintf("the service keeps restarting")+lastError,
			d.sprintf("Correct the cause; systemd then starts the node by itself. For the whole log, run: journalctl -u smppbridged"))
	case d.State.Failed: // This state outlasts a repair.
		d.add(Warn, "node", d.sprintf("the service has failed")+lastError,
			d.sprintf("When the cause is corrected, start it again: systemctl start smppbridged"))
	case d.State.NotEnabled:
		d.add(Warn, "node", d.sprintf("the service is active but not enabled, so it does not start after a reboot"),
			d.sprintf("Unless failover software starts it, run: sudo systemctl enable smppbridged"))
	}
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
	unprepared := d.Service.Unit.Unprepared()
	for _, dir := range unprepared {
		d.add(Fail, "disk", d.sprintf("%s is a mount point or a link, and the service is not set up for it", dir),
			d.sprintf("Run: %s", shell.Quote(d.Service.Unit.SetupScript())))
	}
	if d.Service.User.Try(func() {}) != nil {
		d.add(Warn, "configuration", d.sprintf("the files were not tried as the service's user"), d.sprintf("Run this command with sudo."))
		return
	}
	result := Fail
	if d.Service.Unit.Systemd == 0 {
		result = Warn // Another user may run the node.
	}
	d.checkCopies()
	for _, file := range d.serviceFiles() {
		d.tryFile(result, file, unix.R_OK)
	}
	if program := d.Service.Unit.Program; filepath.IsAbs(program) {
		d.tryFile(result, program, unix.X_OK)
	}
	if len(unprepared) > 0 {
		return // The script changes which folders the service can use.
	}
	if d.running.DataDir != "" {
		result = Warn // The node runs without the file.
	}
	if d.tryFolder(result, d.cfg.DataDir) && d.isOwn(d.cfg.DataDir) {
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

// checkCopies reports each credential that the configuration expects from systemd, and that the unit omits.
func (d *doctor) checkCopies() {
	dir, _ := filepath.Abs(filepath.Dir(d.File)) // The file has been read.
	for _, file := range nodefiles.UsedPaths(d.written) {
		name := filepath.Base(file)
		if configs.IsUnresolved(file) && d.Service.Unit.Omits(name) {
			line := "LoadCredential=" + name + ":" + filepath.Join(dir, name)
			d.add(Fail, "configuration", d.sprintf("the service's user cannot read %s", file), d.sprintf(editAdvice, line))
		}
	}
}

// serviceOpens reports whether systemd runs the node, and the node reads the file itself instead of a copy.
func (d *doctor) serviceOpens(file string) bool {
	if d.Service == nil || d.Service.Unit.Systemd == 0 || d.runsWithoutService() {
		return false
	}
	if !filepath.IsAbs(file) {
		file, _ = filepath.Abs(file) // After an error, it matches no file.
	}
	return slices.Contains(d.serviceFiles(), file)
}

// serviceFiles returns the files that the service opens by itself.
func (d *doctor) serviceFiles() (files []string) {
	dir, _ := filepath.Abs(filepath.Dir(d.File)) // The file has been read.
	for _, file := range append(nodefiles.UsedPaths(d.written), filepath.Base(d.File)) {
		switch {
		case filepath.IsAbs(file):
			files = append(files, file)
		case !configs.IsUnresolved(file):
			files = append(files, filepath.Join(dir, file))
		case d.Service.Unit.ReadsOwnSecrets():
			files = append(files, filepath.Join(dir, filepath.Base(file)))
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
	sharedAdvice = "Other programs may use this folder. In %s, put %s in its place, and run this command again."
	linkAdvice   = "Other programs may use %s. Let the link %s lead to a place that only the node uses."
	createAdvice = "If its disk is mounted, run: %s"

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
		advice = d.sprintf(parentAdvice, shell.Quote(parent))
	case !d.denied(file, access):
		return
	case info.IsDir(), access == unix.X_OK:
		advice = d.sprintf("Run: %s", fmt.Sprintf("chgrp %s %s && chmod g+rx %[2]s", d.Service.User.GroupName(), targetWord(file)))
	default:
		advice = d.sprintf("Run: %s", d.Service.shareCommand(file))
	}
	d.add(result, "configuration", d.sprintf("the service's user cannot read %s", file), advice)
}

// tryFolder reports whether the service can create files in dir.
func (d *doctor) tryFolder(result, dir string) bool {
	u := d.Service.Unit
	existing := dir
	if u.Managed(dir) == "" && isMissing(dir) {
		existing = unit.Resolve(dir)
	}
	for isMissing(existing) && existing != filepath.Dir(existing) {
		existing = filepath.Dir(existing)
	}
	systemdMakesIt := u.Managed(dir) != u.Managed(existing)
	leadsNowhere := isLink(dir) && isMissing(dir) // The node creates no folder through a link.
	closed := leadsNowhere || d.denied(existing, unix.W_OK|unix.X_OK)
	var advice string
	switch parent := d.closedParent(existing); {
	case systemdMakesIt:
		return true
	case u.Hides(dir):
		advice = d.sprintf(hiddenAdvice)
	case parent != "":
		advice = d.sprintf(parentAdvice, shell.Quote(parent))
	case closed:
		advice = d.folderAdvice(dir)
	case u.Protects(dir):
		advice = d.sprintf(editAdvice, "ReadWriteDirectories="+unit.Resolve(existing)) // Every systemd knows this name.
	default:
		return true
	}
	d.add(result, "disk", d.sprintf("the service's user cannot write %s", dir), advice)
	return false
}

// folderAdvice says how the service gets a folder that is missing or closed to it.
func (d *doctor) folderAdvice(dir string) string {
	create := "install -d -m 0700 " + targetWord(dir) + " && " + d.Service.giveCommand(dir)
	holdsData := dir == d.cfg.DataDir || d.isCore(dir)
	switch {
	case d.Service.Unit.Mapped(dir) != "":
		return d.sprintf("Run: %s", d.Service.giveCommand(dir))
	case !d.isOwn(dir) && isLink(dir):
		return d.sprintf(linkAdvice, unit.Resolve(dir), dir)
	case !d.isOwn(dir):
		return d.sprintf(sharedAdvice, d.File, filepath.Join(dir, "smppbridge"))
	case holdsData && !hasState(dir): // In the place of a missing disk, the node would begin with empty data.
		return d.sprintf(createAdvice, create)
	case !holdsData && isDir(dir): // A new mode would disable a collector's ACL.
		return d.sprintf("Run: %s", d.Service.giveCommand(dir))
	}
	return d.sprintf("Run: %s", create)
}

// isOwn reports whether the place that path leads to can be given to the service with all its content.
// The name of a link says nothing about that place.
func (d *doctor) isOwn(path string) bool {
	target := unit.Resolve(path)
	name := filepath.Base(target)
	holdsData := path == d.cfg.DataDir || d.isCore(path)
	isNew := isMissing(target) || holdsData && isEmpty(target)
	owner, err := runas.Owner(target)
	isServices := err == nil && owner.ID == d.Service.User.ID
	isCoreEntry := d.isCore(path) && (name == filepath.Base(path) || isServices)
	hasOurName := name == "smppbridge" || name == filepath.Base(unit.CollectedLogsDir)
	return isNew || hasState(target) || isCoreEntry || hasOurName
}

func hasState(dir string) bool { return unix.Access(filepath.Join(dir, "state.db"), unix.F_OK) == nil }

// isEmpty reports whether dir holds no more than a new file system.
func isEmpty(dir string) bool {
	entries, err := os.ReadDir(dir)
	isContent := func(entry fs.DirEntry) bool { return entry.Name() != "lost+found" }
	return err == nil && !slices.ContainsFunc(entries, isContent)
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
	// systemd ends a mapping at the next start, and only if the whole folder has the new owner.
	mapped := s.Unit.Mapped(path)
	give := fmt.Sprintf("chown -R %s: %s && chmod -R u+rwX %[2]s", s.UserName, targetWord(cmp.Or(mapped, path)))
	if mapped != "" && s.Active {
		return "systemctl stop smppbridged && " + give + " && systemctl start smppbridged"
	}
	return give
}

// tryContent reports the first file at or below root that the service cannot change. It prefers
// a core file, and only warns of another.
func (d *doctor) tryContent(result, root string) {
	start := root
	if isDir(root) {
		start = filepath.Clean(root) + "/" // The walk then follows a link.
	}
	var found string
	_ = filepath.WalkDir(start, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // A running node deletes files.
		case entry.Name() == "lost+found":
			return fs.SkipDir
		case entry.Type() == fs.ModeSocket: // A starting node replaces it.
		case entry.Type() == fs.ModeSymlink && filepath.Dir(path) == filepath.Clean(d.cfg.DataDir) && path != start:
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
	if found == "" {
		return
	}
	advice := d.sprintf("Run: %s", d.Service.giveCommand(root))
	if isLink(root) && !d.isOwn(root) {
		advice = d.sprintf(linkAdvice, unit.Resolve(root), root)
	}
	d.add(result, "disk", d.sprintf("the service's user cannot write %s", found), advice)
}

func isMissing(path string) bool { return errors.Is(unix.Access(path, unix.F_OK), fs.ErrNotExist) }

func isLink(path string) bool {
	_, err := os.Readlink(path)
	return err == nil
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
	user := d.Service.User
	if d.Service.Unit.Mapped(path) != "" {
		if access&unix.W_OK != 0 && !unit.BelongsToNobody(path) {
			return true
		}
		user = runas.User{ID: unit.NobodyID, Group: unit.NobodyID}
	}
	from := unix.AT_FDCWD
	if managed := d.Service.Unit.Managed(path); managed != "" {
		if owner, _ := runas.Owner(managed); owner.ID != user.ID {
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
	_ = user.Try(func() { // checkService has seen that this works.
		denied = errors.Is(unix.Faccessat(from, path, access, 0), fs.ErrPermission)
	})
	return denied
}
