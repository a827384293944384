package runas

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"testing"
)

const nobody = 65534

func TestUsersAndGroupsByName(t *testing.T) {
	if _, err := Lookup("no-such-user"); err == nil {
		t.Error("an unknown user is found")
	}
	root, err := Lookup("root")
	if err != nil || root.ID != 0 || root.GroupName() != "root" || !slices.Contains(root.Groups, 0) {
		t.Errorf("root = %+v, %v", root, err)
	}
	u := User{Group: 1234567}
	for _, group := range []string{"77", "no-such-group", "root"} {
		u.Join(group)
	}
	if !slices.Equal(u.Groups, []int{77, 0}) || u.GroupName() != "1234567" {
		t.Errorf("groups = %s and %v, want 1234567 and [77 0]", u.GroupName(), u.Groups)
	}
}

// The kernel reports no failed setfsuid, so a missing check would look like a success.
func TestOrdinaryUserCannotOwnFilesAsAnother(t *testing.T) {
	before := os.Geteuid()
	ordinary := User{ID: cmp.Or(before, nobody), Group: nobody}
	var id int
	var err error
	if ordinary.Try(func() { id, err = os.Geteuid(), User{ID: ordinary.ID - 1}.OwnNewFiles() }) != nil {
		t.Skip("root cannot become another user here")
	}
	if !errors.Is(err, os.ErrPermission) {
		t.Errorf("OwnNewFiles = %v, want a refusal", err)
	}
	if id != ordinary.ID || os.Geteuid() != before {
		t.Errorf("user = %d in Try and %d after it, want %d and %d", id, os.Geteuid(), ordinary.ID, before)
	}
}

func TestTryNeverRunsAsTheWrongUser(t *testing.T) {
	// Even root cannot take the id -1.
	for _, u := range []User{{ID: -1}, {ID: 1234567, Group: -1}, {ID: 1234567, Groups: []int{-1}}} {
		ran := false
		if err := u.Try(func() { ran = true }); err == nil || ran {
			t.Errorf("%+v: ran = %t, err = %v; want only an error", u, ran, err)
		}
	}
}
