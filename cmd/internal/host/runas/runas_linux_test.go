package runas

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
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

// inChild repeats the test in a child process, because OwnNewFiles cannot be undone. It returns a
// directory in the child, and "" in the parent.
func inChild(t *testing.T) string {
	t.Helper()
	const dirEnv = "RUNAS_TEST_DIR"
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	dir := os.Getenv(dirEnv)
	if dir == "" {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), dirEnv+"="+t.TempDir())
		if out, err := child.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	}
	return dir
}

func TestRootWritesOnlyWhereTheOwnerMay(t *testing.T) {
	dir := inChild(t)
	if dir == "" {
		return
	}
	secret, data := dir+"/secret", dir+"/data"
	if err := errors.Join(os.WriteFile(secret, nil, 0o600), os.Chmod(secret, 0o620), os.Mkdir(data, 0o700),
		os.Symlink(secret, data+"/link"), os.Chown(data, nobody, nobody), syscall.Setgroups([]int{0})); err != nil {
		t.Skip("root lacks capabilities here:", err)
	}
	readsAll := hasCapability(unix.CAP_DAC_READ_SEARCH)
	if err := (User{ID: nobody, Group: nobody}).OwnNewFiles(); err != nil || !readsAll {
		t.Skip("this root or this build cannot keep the right to read:", err)
	}
	if _, err := os.ReadFile(secret); err != nil {
		t.Errorf("root cannot read its own file: %v", err)
	}
	if err := os.WriteFile(data+"/new", nil, 0o600); err != nil {
		t.Error(err)
	} else if owner, err := Owner(data + "/new"); err != nil || owner.ID != nobody {
		t.Errorf("owner of a new file = %+v, %v", owner, err)
	}
	for name, err := range map[string]error{
		"write": os.WriteFile(data+"/link", nil, 0o600), "chmod": os.Chmod(data+"/link", 0o666), "chown": os.Chown(data+"/link", nobody, nobody),
	} {
		if !errors.Is(err, os.ErrPermission) {
			t.Errorf("%s through the link: error = %v, want a refusal", name, err)
		}
	}
}

// Docker and podman give root CAP_DAC_OVERRIDE, but not CAP_DAC_READ_SEARCH.
func TestRootInAContainerStillReadsItsFiles(t *testing.T) {
	dir := inChild(t)
	if dir == "" {
		return
	}
	runtime.LockOSThread() // Only this thread loses the capability.
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var caps [2]unix.CapUserData
	if err := unix.Capget(&header, &caps[0]); err != nil {
		t.Fatal(err)
	}
	caps[0].Effective &^= 1 << unix.CAP_DAC_READ_SEARCH
	caps[0].Permitted &^= 1 << unix.CAP_DAC_READ_SEARCH
	if err := errors.Join(unix.Capset(&header, &caps[0]), os.WriteFile(dir+"/key", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := (User{ID: nobody, Group: nobody}).OwnNewFiles(); err != nil {
		t.Skip("this root or this build cannot own files as another user:", err)
	}
	if _, err := os.ReadFile(dir + "/key"); err != nil {
		t.Errorf("root cannot read its own file: %v", err)
	}
	if err := os.WriteFile(dir+"/new", nil, 0o600); err != nil {
		t.Error(err)
	} else if owner, err := Owner(dir + "/new"); err != nil || owner.ID != nobody {
		t.Errorf("owner of a new file = %+v, %v", owner, err)
	}
}

func hasCapability(number uint) bool {
	var caps [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &caps[0])
	return err == nil && caps[0].Effective&(1<<number) != 0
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
