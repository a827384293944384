//go:build unix

package credfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestOnlyRootSharesWithTheNodesGroup(t *testing.T) {
	for _, tt := range []struct {
		node, owner, group int
		mode               fs.FileMode
		want               bool
	}{
		{7, 0, 20, 0o440, true}, {7, 0, 20, 0o640, true}, {7, 0, 0, 0o440, true}, {0, 0, 20, 0o440, true},
		{7, 0, 20, 0o444, false}, {7, 0, 20, 0o660, false}, {7, 7, 20, 0o440, false}, {0, 0, 21, 0o440, false}, {0, 0, 0, 0o640, false},
	} {
		if got := (user{tt.node, []int{0, 20}}).mayShare(tt.owner, tt.group, tt.mode, false); got != tt.want {
			t.Errorf("%+v: mayShare returned the wrong result %v", tt, got)
		}
	}
}

func TestVolumeIsSharedWithTheNodesGroup(t *testing.T) {
	node := user{7, []int{20}}
	if !node.mayShare(7, 20, 0o660, true) || node.mayShare(7, 20, 0o664, true) || node.mayShare(7, 21, 0o660, true) {
		t.Error("only the node's own group may have access to a file on the volume")
	}
	if os.Geteuid() == 0 {
		defer syscall.Setegid(os.Getegid())
		if syscall.Setegid(2000) != nil {
			t.Skip("root needs a second group")
		}
	}
	volume, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	inside, outside := writeFile(t, volume, testText, 0o660), writeFile(t, t.TempDir(), testText, 0o660)
	if err := errors.Join(os.Symlink(outside, inside+".link"), os.Symlink(inside, outside+".link")); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadPrivate(inside, testLimit); err != ErrOpen {
		t.Errorf("outside the image: error = %v, want ErrOpen", err)
	}
	t.Setenv("SMPPBRIDGE_VOLUME", volume)
	for path, want := range map[string]error{inside: nil, outside: ErrOpen, inside + ".link": ErrOpen, outside + ".link": nil} {
		if _, err := ReadPrivate(path, testLimit); err != want {
			t.Errorf("%s: error = %v, want %v", path, err, want)
		}
	}
}

func TestKubernetesSecretIsRead(t *testing.T) {
	const fsGroup = 2000
	path, before := writeFile(t, t.TempDir(), testText, 0o440), os.Getegid()
	if os.Chown(path, 0, fsGroup) != nil || syscall.Setegid(fsGroup) != nil {
		t.Skip("needs root")
	}
	defer syscall.Setegid(before)
	if text, err := ReadPrivate(path, testLimit); text != testText || err != nil {
		t.Errorf("ReadPrivate = %q, %v; want the content of the file", text, err)
	}
}
