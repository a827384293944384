package unit

import (
	"os"
	"path/filepath"
	"strings"

	"smppbridge/cmd/internal/host/runas"
)

// A folder is a place that a directive lets systemd create.
type folder struct {
	directive string
	shipped   string // the path in the shipped unit
	dropIn    string // the file with which the script "setup" resets the directive
}

var folders = []folder{
	{"StateDirectory", DataDir, DropInDir + "/00-data-disk.conf"},
	{"LogsDirectory", LogsDir, DropInDir + "/00-logs-disk.conf"},
}

// paths returns the folders that systemd creates for the directive. For an unknown unit, that is the
// shipped one's, unless a drop-in has the directive.
func (u Unit) paths(f folder) (paths []string) {
	if u.Systemd < directoriesSince {
		return nil
	}
	names, isSet := u.settings[f.directive]
	if u.Program == "" && !isSet {
		return []string{f.shipped}
	}
	for _, name := range names {
		paths = append(paths, filepath.Join(filepath.Dir(f.shipped), name))
	}
	return paths
}

// Managed returns the folder around path that systemd creates for the service, or "". If such a
// folder has another owner, systemd gives it to the service with all its content, unless it is Mapped.
func (u Unit) Managed(path string) string {
	var dirs []string
	for _, f := range folders {
		parent := filepath.Dir(f.shipped)
		for _, dir := range u.paths(f) {
			dirs = append(dirs, dir, filepath.Join(parent, "private", strings.TrimPrefix(dir, parent)))
		}
	}
	return around(path, dirs...)
}

// Mapped returns the managed folder around path if systemd leaves it to the user nobody, or else "".
// The service sees nobody's files there as its own, and can change no others, not even those of its
// own user. See "id-mapped mounts" in systemd.exec(5).
func (u Unit) Mapped(path string) string {
	dir := u.Managed(path)
	if dir == "" || u.Systemd < idMappingSince || !BelongsToNobody(dir) {
		return ""
	}
	if around(Resolve(path), Resolve(dir)) == "" {
		return "" // A link leads out of the mount.
	}
	return dir
}

// NobodyID is the number of the user nobody and of its group.
const NobodyID = 65534

// BelongsToNobody reports whether path has the user and the group that the files of a Mapped folder need.
func BelongsToNobody(path string) bool {
	owner, err := runas.Owner(path)
	return err == nil && owner.ID == NobodyID && owner.Group == NobodyID
}

// Unprepared returns the shipped unit's folders that the service cannot use until the script "setup"
// has written or removed their drop-ins.
func (u Unit) Unprepared() (dirs []string) {
	mounts, _ := os.ReadFile("/proc/self/mountinfo") // Without it, no mount point is known.
	for _, f := range folders {
		if u.isUnprepared(f, string(mounts)) {
			dirs = append(dirs, f.shipped)
		}
	}
	return dirs
}

func (u Unit) isUnprepared(f folder, mountinfo string) bool {
	if u.Systemd < directoriesSince {
		return false
	}
	isManaged := around(f.shipped, u.paths(f)...) != ""
	target, err := os.Readlink(f.shipped)
	if err != nil {
		// For a dynamic user, systemd moves the folder into "private".
		return isManaged && u.hasDynamicUser() && isMountPoint(f.shipped, mountinfo)
	}
	isPrivate := strings.HasPrefix(strings.TrimPrefix(target, filepath.Dir(f.shipped)+"/"), "private/")
	if !isPrivate {
		return isManaged // systemd accepts only its own link.
	}
	// The service can enter "private" only for a folder that systemd manages.
	_, err = os.Stat(f.dropIn)
	return !isManaged && err == nil
}

func (u Unit) hasDynamicUser() bool {
	switch strings.ToLower(u.Value("DynamicUser")) {
	case "yes", "true", "on", "1":
		return true
	case "":
		return u.Program == "" // as in the shipped unit
	}
	return false
}

// isMountPoint also knows a bind mount, whose device can be its parent's. See proc_pid_mountinfo(5).
func isMountPoint(dir, mountinfo string) bool {
	const mountPointField = 4
	escaped := strings.ReplaceAll(Resolve(dir), " ", `\040`)
	for line := range strings.Lines(mountinfo) {
		fields := strings.Fields(line)
		if len(fields) > mountPointField && fields[mountPointField] == escaped {
			return true
		}
	}
	return false
}

// SetupScript returns the path of the script "setup" that was installed with the service's program.
func (u Unit) SetupScript() string {
	program := u.Program
	if !filepath.IsAbs(program) {
		program, _ = os.Executable() // It fails only without /proc.
	}
	return filepath.Join(Resolve(program), "../../share/smppbridge/setup")
}

// Resolve returns the place that path leads to. It follows all links, also one whose target is missing.
func Resolve(path string) string {
	const maxLinks = 40 // as in Linux
	path = filepath.Clean(path)
	for range maxLinks {
		next := followLink(path)
		if next == path {
			break
		}
		path = next
	}
	return path
}

// followLink resolves the part of path that exists, and one further link whose target is missing.
func followLink(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	parent := filepath.Dir(path)
	if parent == path {
		return path
	}
	if next := followLink(parent); next != parent {
		return filepath.Join(next, filepath.Base(path))
	}
	target, err := os.Readlink(path)
	switch {
	case err != nil:
		return path
	case filepath.IsAbs(target):
		return filepath.Clean(target)
	}
	return filepath.Join(parent, target)
}
