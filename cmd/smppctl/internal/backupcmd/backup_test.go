package backupcmd

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
)

// Package backuptest runs the whole command with real nodes.

func newTestBackup(t *testing.T) (*backup, *strings.Builder) {
	b, out := &backup{cmd: &cobra.Command{}, dir: t.TempDir(), dataDir: t.TempDir()}, &strings.Builder{}
	b.cmd.SetOut(out)
	b.cmd.SetErr(out)
	return b, out
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(t, os.WriteFile(path, []byte(text), 0o600))
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func TestFolderInTheDataDirIsRefused(t *testing.T) {
	b, _ := newTestBackup(t)
	root := b.dir
	write(t, root+"/data/备份/file", "")
	write(t, root+"/data-backup/file", "")
	must(t, os.Symlink(root+"/data", root+"/link"))
	for _, tt := range []struct {
		dataDir, dir string
		isRefused    bool
	}{
		{"data", "data", true},
		{"data", "data/备份", true},
		{"data", "link/备份", true},
		{"link", "data/备份", true},
		{"data", "data-backup", false},
		{"data", ".", false},
	} {
		b.dataDir = filepath.Join(root, tt.dataDir)
		b.dir = filepath.Join(root, tt.dir)
		if err := b.prepareFolder(); (err != nil) != tt.isRefused {
			t.Errorf("%+v: got %v", tt, err)
		}
	}
}

func TestOwnDiskKeepsOneGibibyte(t *testing.T) {
	b, out := newTestBackup(t)
	today := journal.DayOf(time.Now().Add(time.Hour))
	write(t, b.dataDir+"/journal/2001-01-01.db", strings.Repeat("x", 5000))
	write(t, b.dir+"/journal/2001-01-01.db", "copied after its end")
	write(t, b.dataDir+"/journal/2001-01-02.db", strings.Repeat("x", 200))
	write(t, b.dataDir+"/journal/"+today.String()+".db", strings.Repeat("x", 30))
	write(t, b.dir+"/journal/"+today.String()+".db", "copied before its end")
	const state, needed = 1000, 1000 + 200 + 30 + 200

	b.freeBytes = func(string) (int64, error) { return 1<<30 + needed - 1, nil }
	if err := b.checkOwnDisk(state); err == nil || !strings.Contains(err.Error(), "must leave 1 GiB") {
		t.Errorf("one byte too few: got %v, want a refusal", err)
	}
	b.freeBytes = func(string) (int64, error) { return 1<<30 + needed, nil }
	if err := b.checkOwnDisk(state); err != nil || !strings.Contains(out.String(), "own disk") {
		t.Errorf("enough space: got %v and %q, want a warning", err, out)
	}
	out.Reset()
	b.dataDir = "/dev"
	if err := b.checkOwnDisk(1 << 40); err != nil || out.Len() > 0 {
		t.Errorf("another disk: got %v and %q, want nothing", err, out)
	}
}

func TestWarningsOfAccess(t *testing.T) {
	for _, tt := range []struct {
		folder, archive os.FileMode
		want            string
	}{
		{0o755, 0o600, ""},
		{0o755, 0o640, "can read"},
		{0o755, 0o604, "can read"},
		{0o770, 0o600, "can replace"},
		{0o707, 0o600, "can replace"},
	} {
		b, out := newTestBackup(t)
		write(t, b.dir+"/config.tar", "")
		must(t, errors.Join(os.Chmod(b.dir, tt.folder), os.Chmod(b.dir+"/config.tar", tt.archive)))
		b.warnOfAccess()
		if got := out.String(); !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("folder %v, archive %v: got %q, want %q", tt.folder, tt.archive, got, tt.want)
		}
	}
}

func TestPublishWithoutHardLinks(t *testing.T) {
	name := filepath.Join(t.TempDir(), "state")
	publish := keepExisting(func(string, string) error { return syscall.EPERM })
	save := func(text string) error {
		return writeFile(t.Context(), name, publish, func(file *os.File) error {
			_, err := file.WriteString(text)
			return err
		})
	}
	must(t, save("first"))
	if err := save("second"); err == nil || read(t, name) != "first" {
		t.Errorf("got %v and the content %q, want an error and the first file", err, read(t, name))
	}
}

// archived returns the names in config.tar. The content of a file follows its name.
func archived(t *testing.T, b *backup, configFile string) (entries []string) {
	t.Helper()
	var err error
	b.configFile = configFile
	b.config, err = configs.LoadStoppedNode(configFile)
	must(t, err)
	must(t, b.saveConfig(t.Context()))
	for r := tar.NewReader(strings.NewReader(read(t, b.dir+"/config.tar"))); ; {
		header, err := r.Next()
		if err == io.EOF {
			return entries
		}
		must(t, err)
		if !header.AccessTime.IsZero() || !header.ChangeTime.IsZero() {
			t.Errorf("%s has times that BusyBox reads as a part of its name", header.Name)
		}
		content, err := io.ReadAll(r)
		must(t, err)
		if strings.HasSuffix(header.Name, "key") {
			header.Name += "=" + string(content)
		}
		entries = append(entries, header.Name)
	}
}

func TestArchiveOfThePackage(t *testing.T) {
	b, _ := newTestBackup(t)
	etc := t.TempDir() + "/etc"
	b.dir = etc + "/smppbridge/backup"
	must(t, os.MkdirAll(b.dir, 0o700))
	write(t, etc+"/smppbridge/smppbridged.yaml", "node_id: n1\n")
	write(t, etc+"/smppbridge/\xb1\xb8\xb7\xdd", "a name in GBK")
	write(t, etc+"/vault/key", "secret")
	write(t, etc+"/systemd/system/other.service", "")
	must(t, os.Symlink("../vault/key", etc+"/smppbridge/access_key"))
	must(t, os.Symlink(".", etc+"/smppbridge/loop"))
	must(t, os.Symlink("missing", etc+"/smppbridge/dangling"))
	must(t, writeUnits(t.Context(), etc+"/systemd/system", &job{}))
	want := []string{"smppbridge/", "smppbridge/access_key=secret", "smppbridge/smppbridged.yaml", "smppbridge/\xb1\xb8\xb7\xdd",
		"systemd/system/smppbridged.service.d/", "systemd/system/smppbridged.service.d/smppctl-backup.conf",
		"systemd/system/smppbridge-backup.service", "systemd/system/smppbridge-backup.timer"}
	if got := archived(t, b, etc+"/smppbridge/smppbridged.yaml"); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}

	must(t, removeUnits(etc+"/systemd/system"))
	must(t, removeUnits(etc+"/systemd/system"))
	if got := archived(t, b, etc+"/smppbridge/smppbridged.yaml"); !slices.Equal(got, want[:5]) {
		t.Errorf("without the schedule, got %q\nwant %q", got, want[:5])
	}
}

func TestArchiveOfAnotherFolder(t *testing.T) {
	b, out := newTestBackup(t)
	home, outside := t.TempDir(), t.TempDir()+"/robot"
	write(t, home+"/node.yaml", "node_id: n1\npolicy: {file: policy.d}\nnotify: {url_file: '"+outside+"'}\n"+
		"credentials: {default: {source: file, file: $CREDENTIALS_DIRECTORY/key}}\n")
	for _, path := range []string{outside, home + "/key", home + "/policy.d/a.yaml", home + "/export.csv"} {
		write(t, path, "text")
	}
	want := []string{"node.yaml", "key=text", "policy.d/", "policy.d/a.yaml"}
	if got := archived(t, b, home+"/node.yaml"); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
	if !strings.Contains(out.String(), outside+" is outside") {
		t.Errorf("no warning of %s in %q", outside, out)
	}
}

func TestUnitsQuotePaths(t *testing.T) {
	j := &job{program: "/opt/短信 网关/smppctl", dir: `/备份 "a" 5% $X\n`, resolvedDir: "/mnt/5% $X", configFile: "/etc/c.yaml"}
	for _, want := range []string{
		`RequiresMountsFor="/mnt/5%% $X"`,
		`ExecStartPre=/usr/bin/test -f "/备份 \"a\" 5%% $$X\\n/config.tar"`,
		`ExecStart="/opt/短信 网关/smppctl" backup "/备份 \"a\" 5%% $$X\\n" --config "/etc/c.yaml" --schedule=run`,
	} {
		if !strings.Contains(j.service(), "\n"+want+"\n") {
			t.Errorf("%s is missing in:\n%s", want, j.service())
		}
	}
}

func TestScheduleRefusesPathsThatNoUnitCanHold(t *testing.T) {
	for _, dir := range []string{"/backup\nExecStart=/bin/false", "/\xb1\xb8\xb7\xdd"} {
		b := &backup{dir: dir, config: &configs.Node{}}
		if _, err := b.newJob(); err == nil || !strings.Contains(err.Error(), "rename") {
			t.Errorf("%q: got %v, want a refusal", dir, err)
		}
	}
}

func TestUnitsNeedNothingThatTheOldestSystemdLacks(t *testing.T) {
	var known []string
	for line := range strings.Lines(read(t, "../../../../systemd/package/test_directives.txt")) {
		if rest, ok := strings.CutPrefix(line, "219 "); ok {
			known = append(known, strings.Fields(rest)...)
		}
	}
	for line := range strings.Lines(new(job).service() + timerText + dropInText) {
		key, _, isDirective := strings.Cut(line, "=")
		if isDirective && !strings.HasPrefix(key, "#") && !slices.Contains(known, key) {
			t.Errorf("test_directives.txt does not list %s for systemd 219", key)
		}
	}
}
