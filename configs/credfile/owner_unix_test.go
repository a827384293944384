//go:build unix

package credfile

import (
	"io/fs"
	"os"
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
		if got := (user{tt.node, []int{0, 20}}).mayShare(tt.owner, tt.group, tt.mode); got != tt.want {
			t.Errorf("%+v: mayShare returned the wrong result %v", tt, got)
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
