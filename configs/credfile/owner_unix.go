//go:build unix

package credfile

import (
	"io/fs"
	"os"
	osuser "os/user"
	"slices"
	"strconv"
	"syscall"
)

// sharedWithNode reports whether the file is shared with only one group, as Kubernetes does it for
// a pod with fsGroup. This process must belong to that group. A Secret then belongs to root and has
// mode 0440, and the files on a volume get mode 0660 at each mount.
func sharedWithNode(info fs.FileInfo, onVolume bool) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	groups, _ := os.Getgroups() // on error, only the primary group is checked
	if os.Geteuid() == 0 {
		groups = append(groups, groupsOf(serviceUser)...)
	}
	return ok && user{os.Geteuid(), append(groups, os.Getegid())}.mayShare(int(stat.Uid), int(stat.Gid), info.Mode(), onVolume)
}

// serviceUser runs the packaged service. Root's commands accept the same files as that user.
const serviceUser = "smppbridge"

// groupsOf returns the groups of a user, or none if the user is unknown.
func groupsOf(name string) (groups []int) {
	account, err := osuser.Lookup(name)
	if err != nil {
		return nil
	}
	ids, _ := account.GroupIds() // on error, only the primary group is checked
	for _, id := range append(ids, account.Gid) {
		if group, err := strconv.Atoi(id); err == nil {
			groups = append(groups, group)
		}
	}
	return groups
}

// A user holds the user ID and the group IDs of a process.
type user struct {
	id     int
	groups []int
}

func (u user) mayShare(owner, group int, mode fs.FileMode, onVolume bool) bool {
	// The file's group must have been chosen deliberately. If this process runs as root, group
	// 0 does not qualify: it is just the default for root's files.
	chosen := u.id != 0 || group != 0
	asSecret := owner == 0 && mode.Perm()&0o037 == 0
	asVolume := onVolume && mode.Perm()&0o007 == 0
	return (asSecret || asVolume) && chosen && slices.Contains(u.groups, group)
}
