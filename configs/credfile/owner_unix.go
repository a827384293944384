//go:build unix

package credfile

import (
	"io/fs"
	"os"
	"slices"
	"syscall"
)

// sharedByRoot reports whether root owns the file and shares it only with a group that this
// process belongs to. Kubernetes mounts a Secret in this way for a pod with fsGroup.
func sharedByRoot(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	groups, _ := os.Getgroups() // If this fails, only the primary group is checked.
	return ok && user{os.Geteuid(), append(groups, os.Getegid())}.mayShare(int(stat.Uid), int(stat.Gid), info.Mode())
}

// A user holds the user ID and the group IDs of a process.
type user struct {
	id     int
	groups []int
}

func (u user) mayShare(owner, group int, mode fs.FileMode) bool {
	// Files that root creates have group 0 by default. A root process is in that group anyway,
	// so for such a process group 0 does not count as deliberate sharing.
	chosen := u.id != 0 || group != 0
	return owner == 0 && mode.Perm()&0o037 == 0 && chosen && slices.Contains(u.groups, group)
}
