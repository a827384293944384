package unit

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// prepared returns a new folder, after it has run script there.
func prepared(t *testing.T, script string) string {
	t.Helper()
	dir := Resolve(t.TempDir())
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return dir
}

func TestFoldersThatNeedSetup(t *testing.T) {
	const shipped = "ExecStart=/usr/bin/smppbridged\nDynamicUser=yes\nStateDirectory=sms\n"
	const reset = shipped + "StateDirectory="
	for _, tt := range []struct {
		version, unit, script string
		mounted, want         bool
	}{
		{"252", shipped, "", false, false},
		{"252", shipped, "mkdir sms", false, false},
		{"252", shipped, "mkdir sms", true, true},
		{"252", "", "mkdir sms", true, true},
		{"252", "StateDirectory=", "mkdir sms", true, false},
		{"234", shipped, "mkdir sms", true, false},
		{"252", reset, "mkdir sms", true, false},
		{"252", shipped + "DynamicUser=no", "mkdir sms", true, false},
		{"252", "ExecStart=/usr/bin/smppbridged\nStateDirectory=sms", "mkdir sms", true, false},
		{"252", shipped, "ln -s /data/sms", false, true},
		{"252", shipped, "ln -s /data/private/sms", false, true},
		{"252", shipped + "DynamicUser=no", "ln -s /data/sms", false, true},
		{"252", reset, "ln -s /data/sms; touch drop-in", false, false},
		{"252", shipped, "ln -s private/sms", false, false},
		{"239", shipped, `ln -s "$PWD/private/sms"`, false, false},
		{"252", reset, "ln -s private/sms; touch drop-in", false, true},
		{"234", reset, "ln -s private/sms; touch drop-in", false, false},
		{"252", reset, "ln -s private/sms", false, false},
	} {
		dir := prepared(t, tt.script)
		f := folder{"StateDirectory", dir + "/sms", dir + "/drop-in"}
		mountinfo := "25 1 254:0 " + f.shipped + " /elsewhere rw - ext4 /dev/vda rw\n"
		if tt.mounted {
			mountinfo += "40 25 254:0 /volume " + strings.ReplaceAll(f.shipped, " ", `\040`) + " rw - ext4 /dev/vda rw\n"
		}
		if got := Parse("systemd "+tt.version, tt.unit).isUnprepared(f, mountinfo); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestSetupWritesTheKnownDropIns(t *testing.T) {
	script, err := os.ReadFile("../../../../systemd/package/setup.sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range folders {
		if !strings.Contains(string(script), "="+f.dropIn+"\n") {
			t.Errorf("setup.sh does not name %s", f.dropIn)
		}
	}
}

func TestResolve(t *testing.T) {
	dir := prepared(t, `mkdir -p disk/a; ln -s disk/a link; ln -s ../gone disk/a/up; ln -s "$PWD/link/up/sms" chain; ln -s loop loop`)
	for path, want := range map[string]string{
		"disk/":       "disk",
		"link/new/b":  "disk/a/new/b",
		"link/up":     "disk/gone",
		"chain/state": "disk/gone/sms/state",
		"loop":        "loop",
	} {
		if got := Resolve(dir + "/" + path); got != filepath.Join(dir, want) {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}

func TestSetupScriptLiesBesideTheRealProgram(t *testing.T) {
	dir := prepared(t, "mkdir -p usr/bin; ln -s usr/bin/smppbridged")
	got := Unit{Program: dir + "/smppbridged"}.SetupScript()
	if want := dir + "/usr/share/smppbridge/setup"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
