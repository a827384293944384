package setup

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAChangeKeepsOwnersModesAndLinks(t *testing.T) {
	const noData = "data_dir: /dev/null/data\n"
	dir := folderWith(t, map[string]string{"real/node.yaml": noData, "real/key": "old"})
	config, key := dir+"/"+ConfigFile, dir+"/key"
	err := errors.Join(os.Symlink("real/node.yaml", config), os.Symlink("real/key", key), os.Chmod(config, 0o664), os.Chmod(key, 0o400))
	if os.Geteuid() == 0 {
		err = errors.Join(err, os.Chown(config, 1234, 2345), os.Chown(key, 3456, 4567))
	}
	if err != nil {
		t.Fatal(err)
	}
	owner := must(permissionsOf(config))
	want := map[string]permissions{
		"real/node.yaml": owner, "real/key": must(permissionsOf(key)),
		"api.key": {0o600, owner.user, owner.group}, "api.crt": {0o644, owner.user, owner.group},
	}
	c := must(OpenChange(config))
	c.PutSecret("key", []byte("new"))
	must(c.OpenPort(PortRequest{Port: PortAPI}))
	if err := errors.Join(c.Prepare(), c.Write()); err != nil || !holds(dir+"/real/key", []byte("new")) {
		t.Fatalf("error = %v, want the new key behind its link", err)
	}
	for name, p := range want {
		if got := must(permissionsOf(filepath.Join(dir, name))); got != p {
			t.Errorf("%s: permissions = %+v, want %+v", name, got, p)
		}
	}
	if err := c.Restore(); err != nil || !holds(key, []byte("old")) || !holds(config, []byte(noData)) {
		t.Errorf("Restore = %v, want the old contents", err)
	}
	if left := must(os.ReadDir(dir)); len(left) != 3 || must(permissionsOf(key)) != want["real/key"] {
		t.Errorf("after Restore, the folder has %v; want only the old files, with their permissions", left)
	}
}

func TestANewSecretBelongsToTheOwnerOfTheData(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	for _, owners := range []struct{ config, data, want int }{{0, 1234, 1234}, {2345, 1234, 1234}, {2345, 0, 2345}} {
		data := t.TempDir()
		dir := folderWith(t, map[string]string{ConfigFile: "data_dir: " + data + "\n"})
		config := dir + "/" + ConfigFile
		if err := errors.Join(os.Chown(config, owners.config, owners.config), os.Chown(data, owners.data, owners.data)); err != nil {
			t.Fatal(err)
		}
		c := must(OpenChange(config))
		c.PutSecret("robot", []byte("new"))
		if err := errors.Join(c.Prepare(), c.Write()); err != nil {
			t.Fatal(err)
		}
		want := permissions{0o600, owners.want, owners.want}
		if got := must(permissionsOf(dir + "/robot")); got != want {
			t.Errorf("%+v: permissions = %+v, want %+v", owners, got, want)
		}
	}
}

func TestTheOwnerOfAPrivateDirectoryGetsNoSecret(t *testing.T) {
	const nobody = 65534
	for dir, want := range map[string]bool{"/var/lib/private/sms": false, "/srv/sms": true} {
		if got := ownerRunsNode(dir, nobody); got != want {
			t.Errorf("%s: got %t, want %t", dir, got, want)
		}
	}
}

func TestAFailedWriteIsRestored(t *testing.T) {
	dir := folderWith(t, map[string]string{ConfigFile: "node_id: n1\n", "first": "old", "gone/other": ""})
	c := must(OpenChange(dir + "/" + ConfigFile))
	c.PutSecret("first", []byte("new"))
	c.PutSecret("gone/second", []byte("new"))
	if err := errors.Join(c.Prepare(), os.RemoveAll(dir+"/gone")); err != nil {
		t.Fatal(err)
	}
	if err := c.Write(); err == nil {
		t.Fatal("Write has succeeded without its folder")
	}
	if err := c.Restore(); err != nil || !holds(dir+"/first", []byte("old")) {
		t.Errorf("Restore = %v, want the old first file", err)
	}
}

func TestAChangeYieldsToOthers(t *testing.T) {
	dir := folderWith(t, map[string]string{ConfigFile: "node_id: n1\n", "key": "old"})
	plan := func() *Change {
		c := must(OpenChange(dir + "/" + ConfigFile))
		c.PutSecret("key", []byte("new"))
		if err := c.Prepare(); err != nil {
			t.Fatal(err)
		}
		return c
	}
	unlock := must(plan().Lock())
	if _, err := plan().Lock(); !errors.Is(err, ErrChanged) {
		t.Errorf("a second Lock = %v, want ErrChanged", err)
	}
	unlock()
	for _, name := range []string{ConfigFile, "key"} {
		c := plan()
		if err := os.WriteFile(filepath.Join(dir, name), []byte("node_id: n2\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Lock(); !errors.Is(err, ErrChanged) {
			t.Errorf("Lock after an edit of %s = %v, want ErrChanged", name, err)
		}
	}
}

func TestTheDiffShowsNoSecret(t *testing.T) {
	const secret = "0123456789abcdef"
	for _, config := range []string{"callback: {secret: " + secret + "}\n", "{callback: {secret: " + secret + "}}\n"} {
		c := must(OpenChange(folderWith(t, map[string]string{ConfigFile: config}) + "/" + ConfigFile))
		c.Set("cmpp.listen", "0.0.0.0:7890")
		if diff := strings.Join(c.Diff(), "\n"); strings.Contains(diff, secret) || !strings.Contains(diff, "7890") {
			t.Errorf("diff = %q, want the port and no secret", diff)
		}
	}
}
