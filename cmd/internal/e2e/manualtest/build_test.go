package manualtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// inRoot runs a command in the project's top folder, and returns all its output.
func inRoot(args ...string) (string, error) {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// goThatSays returns a program that stands for an installed Go, and only tells its version.
func goThatSays(t *testing.T, version string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "go")
	if err := os.WriteFile(name, []byte("[ \"$2\" != GOVERSION ] || echo '"+version+"'\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return "sh " + name
}

// goWithoutLicence returns a Go like that of a distribution, which keeps the licence outside GOROOT.
func goWithoutLicence(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	script := "#!/bin/sh\n[ \"$2\" = GOROOT ] || exec go \"$@\"\necho '" + dir + "'\n"
	// A child writes the file. If this process did, a parallel fork could keep it busy.
	name := filepath.Join(dir, "go")
	if out, err := inRoot("sh", "-c", `printf %s "$1" >"$2" && chmod +x "$2"`, "sh", script, name); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return name
}

func TestOldGoIsToldItsCure(t *testing.T) {
	const cure = "export GOTOOLCHAIN=go1.26.8\n"
	const laterCure = "export GOTOOLCHAIN=go1.27.3\n"
	for _, c := range []struct {
		version, want string
		fails         bool
	}{
		{"", "found no usable Go", true},
		{"go1.9.9", "found 1.9.9", true},
		{"go1.26.0", cure, false},
		{"go1.26.0", "go list -m go@1.26\n", false},
		{"go1.26.7 X:nodwarf5", cure, false},
		{"go1.26.8", "", false},
		{"go1.26.10", "", false},
		{"go1.27rc1", laterCure, false},
		{"go1.27.0", laterCure, false},
		{"go1.27.2", laterCure, false},
		{"go1.27.3", "", false},
		{"go1.27.10", "", false},
		{"go1.28.0", "", false},
		{"devel go1.28-1a2b3c Mon Jan 4", "", false},
	} {
		out, err := inRoot("env", "GO="+goThatSays(t, c.version), "systemd/package/go-version.sh", "1.26.8", "1.27.3")
		if (err != nil) != c.fails || !strings.Contains(out, c.want) || c.want == "" && out != "" {
			t.Errorf("%q: got %q and the error %v, want %q and failure %v", c.version, out, err, c.want, c.fails)
		}
	}

	// An older Go downloads exactly the version of the go line.
	module := readFile(t, "go.mod")
	downloaded := "go" + matches(regexp.MustCompile(`(?m)^go (.*)`), module)[0]
	if out, err := inRoot("make", "go-version", "GO="+goThatSays(t, downloaded)); err != nil || !strings.Contains(out, "GOTOOLCHAIN") {
		t.Errorf("with %s, make says %q and ends with %v; want only a warning", downloaded, out, err)
	}
	if strings.Contains(module, "\ntoolchain ") {
		t.Error("go.mod has a toolchain line, which stops an offline build with an older patch release")
	}
}

func TestInstallNeedsNoGoAndHasTheLicences(t *testing.T) {
	if testing.Short() {
		t.Skip("it collects the licences, which takes seconds")
	}
	bin, target := t.TempDir(), t.TempDir()
	// With these copies and --old-file, make need not compile the programs again with its own flags.
	if out, err := inRoot("cp", daemontest.Program(t, "smppbridged"), daemontest.Program(t, "smppctl"), bin); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := inRoot("make", "--old-file=programs", "build", "BIN="+bin, "GO="+goWithoutLicence(t)); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, err := inRoot("make", "install", "BIN="+bin, "GO=/no/go", "SUDO_USER=", "DESTDIR="+target, "PREFIX=/opt/sms"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	installed := func(name string) string {
		text, err := os.ReadFile(filepath.Join(target, "opt/sms", name))
		if err != nil {
			t.Error(err)
		}
		return string(text)
	}
	if unit := installed("lib/systemd/system/smppbridged.service"); !strings.Contains(unit, "\nExecStart=/opt/sms/bin/smppbridged ") {
		t.Errorf("the unit does not start the installed program:\n%s", unit)
	}
	if !strings.Contains(installed("share/smppbridge/licenses/go/LICENSE"), "The Go Authors") {
		t.Error("Go's own licence is not installed")
	}
	if out, err := inRoot("find", filepath.Join(target, "opt"), "!", "-perm", "-004", "-print", "-prune"); err != nil || out != "" {
		t.Errorf("other users cannot read these installed files (error %v):\n%s", err, out)
	}

	// The page for a security review must say where the source of each MPL module is.
	var mpl []string
	for line := range strings.Lines(installed("share/smppbridge/licenses/modules")) {
		module, _, _ := strings.Cut(line, " ")
		text, _ := os.ReadFile(filepath.Join(target, "opt/sms/share/smppbridge/licenses", module, "LICENSE")) // It may have another name.
		if strings.Contains(string(text), "Mozilla Public License") {
			mpl = append(mpl, module)
		}
	}
	named := matches(regexp.MustCompile("(?m)^- `https://(.*)`$"), readFile(t, "cmd/manual/en/security.md"))
	if len(mpl) == 0 || !slices.Equal(mpl, named) {
		t.Errorf("the installed texts put %v under the MPL, but security.md names %v", mpl, named)
	}
}

// No test runs on a Mac. This list has the usual things that its bash 3.2 and BSD tools lack.
func TestFirstCommandsAvoidWhatMacOSLacks(t *testing.T) {
	lacking := regexp.MustCompile(`\b(coproc|mapfile|readarray|timeout |realpath|nproc|wait -n|(declare|local) -[Agn]|` +
		`sed -i|install -[Dt]|sort .*-V|date .*-d|stat -c|readlink -f|grep -P)|\$\{\w+(,|\^|@[A-Z])|&>>| \|& |;&|exec \{|\[\[ -v`)
	for _, name := range []string{"Makefile", "cmd/demo.sh", "systemd/package/go-version.sh", "systemd/package/licenses.sh", "systemd/package/install.sh"} {
		text := readFile(t, name)
		if name == "Makefile" {
			text = strings.Join(matches(regexp.MustCompile(`(?m)^(?:build|programs|go-version|install|demo|run):.*\n((?:.+\n)+)`), text), "")
		}
		if found := lacking.FindAllString(text, -1); found != nil || text == "" {
			t.Errorf("%s uses %q, which macOS lacks", name, found)
		}
	}
}

func TestJSONModuleHasATaggedVersion(t *testing.T) {
	if !regexp.MustCompile(`go-json-experiment/json v[\d.]+\n`).MatchString(readFile(t, "go.mod")) {
		t.Error("go.mod has no tagged version of go-json-experiment, so a scanner cannot judge it")
	}
}
