//go:build unix

package credfile

import (
	"io/fs"
	"os"
	"slices"
	"syscall"
)

// sharedByRoot reports whether root owns the file and shares it with only one group. This
// process must belong to that group. Kubernetes mounts a Secret in this way for a pod with
// fsGroup.
func sharedByRoot(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	groups, _ := os.Getgroups() // on error, only the primary group is checked
	return ok && user{os.Geteuid(), append(groups, os.Getegid())}.mayShare(int(stat.Uid), int(stat.Gid), info.Mode())
}

// A user holds the user ID and the group IDs of a process.
type user struct {
	id     int
	groups []int
}

func (u user) mayShare(owner, group int, mode fs.FileMode) bool {
	// The file's group must have been chosen deliberately. If this process runs as root, group
	// 0 does not qualify: it is just the default for root's files.
	chosen := u.id != 0 || group != 0
	return owner == 0 && mode.Perm()&0o037 == 0 && chosen && slices.Contains(u.groups, group)
}
