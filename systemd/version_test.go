package systemd_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Each step changes a copy of the sources. Its package must upgrade the package of the step before.
func TestPackageVersionsRise(t *testing.T) {
	for _, tool := range []string{"git", "dpkg"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(err)
		}
	}
	script, err := os.ReadFile("package/version.sh")
	if err != nil {
		t.Fatal(err)
	}
	const functions = `
		number() { mkdir -p cmd/internal/buildinfo; echo $1 >cmd/internal/buildinfo/VERSION; }
		commit() { git add .; GIT_COMMITTER_DATE=$1T09:00:00Z git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m a; }
	`
	dir := t.TempDir()
	previous := "0.0.0+20990101000000" // a release without a number
	for _, c := range []struct{ step, version, suffix string }{
		{"number 0.9.0; SOURCE_DATE_EPOCH=0", "0.9.0+19700101000000", ""},
		{"git init -q -b main; commit 2027-01-05", "0.9.0+20270105090000", " COMMIT"},
		{"commit 2027-01-06; git tag v0.9.0", "0.9.0+20270106090000", " COMMIT"},
		{"number 0.10.0", "0.10.0+20270106090000", "+dirty COMMIT"},
		{"commit 2027-01-07; git tag v1.0.0-rc1", "1.0.0~rc1", " COMMIT"},
		{"commit 2027-01-07", "1.0.0~rc1+20270107090000", " COMMIT"},
		{"number 1.0.0; commit 2027-01-08", "1.0.0+20270108090000", " COMMIT"},
		{"VERSION=2.1", "2.1", " COMMIT"},
		{"mkdir archive; cd archive; VERSION=2.2", "2.2", ""},
	} {
		const show = `echo "$VERSION ${ldflags#*=}" | sed -E 's/ [0-9a-f]{12}/ COMMIT/' | tr -d \'`
		cmd := exec.Command("sh", "-euc", strings.Join([]string{functions, c.step, string(script), show}, "\n"))
		cmd.Dir, cmd.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
		out, err := cmd.CombinedOutput()
		if want := c.version + " " + c.version + c.suffix + "\n"; err != nil || string(out) != want {
			t.Fatalf("%s: the versions of package and program are %q, error %v; want %q", c.step, out, err, want)
		}
		if err := exec.Command("dpkg", "--compare-versions", c.version, "gt", previous).Run(); err != nil {
			t.Errorf("%s does not upgrade %s: %v", c.version, previous, err)
		}
		previous = c.version
	}
}
