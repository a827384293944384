package backuptest

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

// testCommand returns "recover --test", and later checks that it has left no temporary file.
func testCommand(t testing.TB, backup string, flags ...string) *exec.Cmd {
	temp := t.TempDir()
	t.Cleanup(func() {
		if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
			t.Errorf("temporary files = %v, error = %v; want none", left, err)
		}
	})
	cmd := exec.Command(daemontest.Program(t, "smppbridged"), append([]string{"recover", "--backup", backup, "--test"}, flags...)...)
	cmd.Env = append(os.Environ(), "TMPDIR="+temp, "LC_ALL=zh_CN.UTF-8") // A pipe gets English all the same.
	return cmd
}

func TestRecoverTestsABackup(t *testing.T) {
	t.Parallel()
	n, sound := startNode(t, ""), t.TempDir()
	n.submit()
	n.smppctl("user", "add", "duty1", "--role", "admin")
	n.smppctl("optout", "add", "--account", "shop", "13800130007", "13800130008", "13800130009")
	n.smppctl("optout", "remove", "--account", "shop", "13800130009")
	n.smppctl("backup", sound)
	snapshot := snapshots(t, sound)[0].Name()
	days, err := filepath.Glob(sound + "/journal/*.db")
	must(t, err)
	day := "journal/" + filepath.Base(days[0])
	const inventory = "journal/inventory.json"

	t.Run("read-only and locked", func(t *testing.T) {
		dir := copyOf(t, sound)
		lock(t, dir)
		must(t, exec.Command("chmod", "-R", "a-w", dir).Run())
		defer exec.Command("chmod", "-R", "u+w", dir).Run()
		before := files(t, dir)
		out := wantExit(t, testCommand(t, dir), 0, "recovery point: 20", "accounts: 1, users: 1, opt-outs: 2, waiting messages: 1",
			"days within journal.retention: 1", "no checksum", "has passed")
		if files(t, dir) != before || strings.Contains(out, "warning") || strings.Contains(out, "skipped") {
			t.Errorf("the test changed the folder, warned or skipped a step:\n%s", out)
		}
		wantExit(t, testCommand(t, dir+"/"+snapshot), 0, "a single snapshot")
	})

	t.Run("damage", func(t *testing.T) {
		flip := func(s string) string { return s[:len(s)/2] + string([]byte{^s[len(s)/2]}) + s[len(s)/2+1:] }
		halve := func(s string) string { return s[:len(s)/2] }
		replace := func(from, to string) func(string) string { return strings.NewReplacer(from, to).Replace }
		for _, tt := range []struct {
			file   string
			change func(string) string // nil deletes the file
			code   int
			says   string
		}{
			{snapshot, flip, 65, snapshot + ": the backup is damaged"},
			{day, flip, 65, day + ": its checksum differs"},
			{day, nil, 65, day + ": the file is missing"},
			{inventory, halve, 65, inventory},
			{inventory, nil, 65, inventory},
			{inventory, replace(`"days":[`, `"days":[{"day":"2001-01-01"},`), 0, "journal.retention: 1"},
			{inventory, replace(`"files"`, `"other"`), 0, day + " is not tested"},
			{"config.tar", halve, 65, "config.tar: the archive is truncated"},
			{"config.tar", nil, 65, "config.tar: the file is missing"},
			{"config.tar", replace("node_id", "node_xx"), 65, "node_xx"},
			{"config.tar", replace("sign_name", "sign_xxxx"), 65, "config.tar: policy.yaml"},
			{"config.tar", replace("file: access_key", "file: absent_key"), 0, `the node needs "absent_key"`},
		} {
			dir := copyOf(t, sound)
			path := filepath.Join(dir, tt.file)
			content, err := os.ReadFile(path)
			must(t, err)
			must(t, os.Remove(path))
			if tt.change != nil {
				daemontest.WriteFile(t, path, tt.change(string(content)))
			}
			wantExit(t, testCommand(t, dir), tt.code, tt.says)
		}
	})

	t.Run("full disk", func(t *testing.T) {
		dir := copyOf(t, sound)
		must(t, os.Truncate(dir+"/"+snapshot, 1<<43))
		wantFailure(t, testCommand(t, dir), "the test needs 16778241 MiB")
		wantFailure(t, withFullDisk(testCommand(t, sound)), "file too large")
	})

	t.Run("usage", func(t *testing.T) {
		for _, flag := range []string{"--config=" + n.config(), "--yes", "--replace", "--restored", "--backup="} {
			wantExit(t, testCommand(t, sound, flag), 78, "--test needs")
		}
	})

	t.Run("Ctrl-C", func(t *testing.T) {
		dir := copyOf(t, sound)
		must(t, os.Truncate(dir+"/"+day, 1<<40)) // Its checksum would take many minutes.
		cmd := testCommand(t, dir)
		out, err := cmd.StdoutPipe()
		must(t, err)
		must(t, cmd.Start())
		defer cmd.Process.Kill()
		first, err := bufio.NewReader(out).ReadString('\n')
		must(t, err)
		if info, err := os.Stat(strings.Fields(first)[1]); err != nil || info.Mode().Perm() != 0o700 {
			t.Errorf("the first line %q names no private folder: %v", first, err)
		}
		must(t, cmd.Process.Signal(syscall.SIGINT))
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 1 {
			t.Errorf("got %v, want exit code 1", err)
		}
	})

	t.Run("Chinese terminal", func(t *testing.T) {
		for flag, want := range map[string]string{"--test": "备份已通过测试", "--yes": "须与 --backup 同用", "--help": "退出码"} {
			screen, terminal := daemontest.OpenTerminal(t)
			defer screen.Close()
			cmd := testCommand(t, sound, flag)
			cmd.Stdout, cmd.Stderr = terminal, terminal
			must(t, cmd.Start())
			must(t, terminal.Close())
			out, _ := io.ReadAll(screen) // Linux returns EIO after the program exits.
			_ = cmd.Wait()               // The other tests check the exit codes.
			wantParts(t, string(out), want)
		}
	})
}

func TestLargeBacklogIsNotRewritten(t *testing.T) {
	t.Parallel()
	n, snapshot := startNode(t, "journal: {enabled: false}\n"), t.TempDir()+"/snapshot"
	n.submit()
	n.submitMany(10_000, "hello")
	n.smppctl("cluster", "snapshot", snapshot)
	wantExit(t, testCommand(t, snapshot), 0, "waiting messages: 10001", "skipped to save memory")
}
