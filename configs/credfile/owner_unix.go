//go:build unix

package credfile

import (
	"io/fs"
	"os"
	"slices"
	"syscall"
)

// sharedWithNode reports whether the file is shared with only one group, as Kubernetes does it for
// a pod with fsGroup. This process must belong to that group. A Secret then belongs to root and has
// mode 0440, and the files on a volume get mode 0660 at each mount.
func sharedWithNode(info fs.FileInfo, onVolume bool) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	groups, _ := os.Getgroups() // on error, only the primary group is checked
	return ok && user{os.Geteuid(), append(groups, os.Getegid())}.mayShare(int(stat.Uid), int(stat.Gid), info.Mode(), onVolume)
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
