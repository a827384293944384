package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/journal/refusallog"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/state/statetest"
	"smppbridge/cluster/gather"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/store"
)

// watchSyncs logs each fsync of the calling goroutine, and of the programs that it starts. A line
// has the path, and the names that a directory holds at that moment. See seccomp_unotify(2).
func watchSyncs(t *testing.T) *daemontest.Log {
	runtime.LockOSThread() // The filter stays on this thread, which ends with the test.
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // loads the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FSYNC, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_NEW_LISTENER,
		uintptr(unsafe.Pointer(&unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})))
	if err != nil || errno != 0 {
		t.Skipf("this system does not report system calls: %v, %v", err, errno)
	}
	log := new(daemontest.Log)
	go func() { // This goroutine exits after the thread and the programs have ended.
		defer unix.Close(int(fd))
		for poll := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}; poll[0].Revents&unix.POLLHUP == 0; {
			if _, err := unix.Poll(poll, -1); err != nil {
				continue
			}
			var call struct { // struct seccomp_notif
				id   uint64
				pid  uint32
				_    [20]byte
				args [6]uint64
			}
			if _, _, errno := unix.Syscall(unix.SYS_IOCTL, fd, unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&call))); errno != 0 {
				continue
			}
			path, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", call.pid, call.args[0]))
			names, _ := fs.Glob(os.DirFS(path), "*")
			fmt.Fprintln(log, path, names)
			answer := [3]uint64{call.id} // struct seccomp_notif_resp: the call succeeds, without waiting for the disk
			_, _, _ = unix.Syscall(unix.SYS_IOCTL, fd, unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&answer)))
		}
	}()
	return log
}

// A file is synced before it gets its name, and its directory afterwards.
func TestBackupsRecoveriesAndRewritesAreSynced(t *testing.T) {
	t.Parallel()
	n, syncs, dir := startDevNode(t), watchSyncs(t), t.TempDir()
	n.run("cluster snapshot " + dir + "/snapshot")
	n.run("journal backup " + dir + "/backup")
	daemontest.WriteFile(t, dir+"/node.yaml", "node_id: n1\ndata_dir: "+dir+"/data\n")
	n.check(os.MkdirAll(dir+"/data/raft", 0o700)) // data to move aside
	n.check(exec.Command(daemontest.Program(t, "smppbridged"), "recover", "--config", dir+"/node.yaml", "--backup", dir+"/snapshot", "--replace", "--yes").Run())

	// A restore creates its days in the same way as this import.
	j, err := journal.Open(journal.Config{Dir: dir + "/days"})
	n.check(err)
	now, batch := time.Now(), store.StepBatch{First: 1, Last: 1}
	batch.Add(&store.Step{Kind: store.StepAccepted, Number: 1, Index: 1, At: now.UnixMilli(), AcceptedAt: now.UnixMilli()})
	n.check(errors.Join(j.Append(&batch), j.Sync(t.Context()), j.Close()))
	refusals := refusallog.New(refusallog.Options{Path: dir + "/days/refused.db", Nodes: gather.Nodes{Transport: new(statetest.Cluster)}, Now: time.Now})
	refusals.Add(refusal.Submit{At: now})
	n.check(refusals.Erase(nil))

	rest := syncs.String()
	for _, want := range []string{
		`snapshot.part-\d+ `, `\d+ \[snapshot]`, `backup/inventory.json.part-\d+ `, `backup \[inventory.json]`,
		`recovering/backup `, `recovering \[state.db]`, `recovering \[raft state.db]`,
		`replaced-\w+ \[raft]`, `data \[journal recovering replaced-\w+]`, `data \[journal raft recovering replaced-\w+]`, `data \[.* state.db]`,
		`\d+ \[backup data days `, `days \[\d+.steps `, `days/day.new `, `days \[.*db `, `days/progress.json.new `, `days \[.* progress.json]`,
		`days/refused.db.new `, `days \[.* refused.db]`,
	} {
		at := regexp.MustCompile("/" + want).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("the next sync must match %s; the remaining syncs are:%s", want, rest)
		}
		rest = rest[at[1]:]
	}
}
