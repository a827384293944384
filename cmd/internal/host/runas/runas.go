// Package runas lets root's commands use files as the user who runs the node. It works only on Linux.
package runas

import (
	"errors"
	"io/fs"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
)

// These are the user and the configuration of the packaged service.
const (
	ServiceUser   = "smppbridge"
	ServiceConfig = "/etc/smppbridge/smppbridged.yaml"
)

// A User holds the ids that decide about access to files.
type User struct {
	ID, Group int
	Groups    []int // supplementary
}

// Lookup returns the ids of a local user.
func Lookup(name string) (User, error) {
	account, err := user.Lookup(name)
	if err != nil {
		return User{}, err
	}
	return fromAccount(account), nil
}

func fromAccount(account *user.User) User {
	u := User{ID: number(account.Uid), Group: number(account.Gid)}
	groups, _ := account.GroupIds() // After an error, only the primary group counts.
	for _, id := range groups {
		u.Groups = append(u.Groups, number(id))
	}
	return u
}

// Join adds a supplementary group, given by its name or number. It ignores an unknown name.
func (u *User) Join(group string) {
	if g, err := user.LookupGroup(group); err == nil {
		group = g.Gid
	}
	if id, err := strconv.Atoi(group); err == nil {
		u.Groups = append(u.Groups, id)
	}
}

// GroupName returns the name of the primary group, or else its number.
func (u User) GroupName() string {
	id := strconv.Itoa(u.Group)
	if g, err := user.LookupGroupId(id); err == nil {
		return g.Name
	}
	return id
}

func number(id string) int {
	n, _ := strconv.Atoi(id) // Unix has only numeric ids.
	return n
}

// Owner returns the owner of path, or else of its nearest parent that exists.
func Owner(path string) (User, error) {
	var s syscall.Stat_t
	err := syscall.Stat(path, &s)
	if parent := filepath.Dir(path); errors.Is(err, fs.ErrNotExist) && parent != path {
		return Owner(parent)
	}
	if err != nil {
		return User{}, err
	}
	owner := User{ID: int(s.Uid), Group: int(s.Gid)}
	if account, err := user.LookupId(strconv.Itoa(owner.ID)); err == nil {
		owner.Groups = fromAccount(account).Groups
	}
	return owner, nil
}

// IsServiceConfig reports whether path is any spelling of ServiceConfig.
func IsServiceConfig(path string) bool {
	absolute, _ := filepath.Abs(path) // Without a working directory, a relative path names no file.
	return absolute == ServiceConfig
}
