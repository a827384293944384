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
	groups, _ := os.Getgroups() // after an error, only the primary group counts
	return ok && user{os.Geteuid(), append(groups, os.Getegid())}.mayShare(int(stat.Uid), int(stat.Gid), info.Mode())
}

// A user is the identity of a process.
type user struct {
	id     int
	groups []int
}

func (u user) mayShare(owner, group int, mode fs.FileMode) bool {
	// Files that root creates get group 0 by default, so the owner may not have meant to share
	// them. A process that runs as root therefore does not accept group 0.
	chosen := u.id != 0 || group != 0
	return owner == 0 && mode.Perm()&0o037 == 0 && chosen && slices.Contains(u.groups, group)
}
