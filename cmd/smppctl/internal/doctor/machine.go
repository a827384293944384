package doctor

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
)

const (
	lowDisk    = 5 << 30 // warning threshold in free bytes, the same as in configs/alerts.yml
	spareFiles = 1000    // file descriptors reserved for data files, other nodes and HTTP clients
)

func (d *doctor) checkPorts() {
	listeners := adminapi.ListenersOf(d.cfg)
	for _, key := range slices.Sorted(maps.Keys(listeners)) {
		addr := listeners[key]
		current, running := d.running.Listeners[key]
		if running && current != addr {
			d.add(Warn, "ports", fmt.Sprintf("%s is %q, but the running node uses %q", key, addr, current), "Restart the node to apply the change.")
		}
		switch {
		case addr == "":
		case portOf(addr) == portOf(current):
			d.ok("ports", "%s %s belongs to the running node", key, current)
		default:
			d.checkFreePort(key, addr)
		}
	}
}

func portOf(addr string) string {
	_, port, _ := net.SplitHostPort(addr)
	return port
}

func (d *doctor) checkFreePort(key, addr string) {
	l, err := net.Listen("tcp", addr)
	if err == nil {
		_ = l.Close()
		d.ok("ports", "%s %s is free", key, addr)
		return
	}
	advice := "Set " + key + " to an address of this machine; `ip address` lists them."
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		advice = "Find the program with `ss -ltnp sport = :" + portOf(addr) + "`. Stop it, or change " + key + "."
	case errors.Is(err, fs.ErrPermission):
		advice = "Use a port above 1023."
	}
	d.add(Fail, "ports", key+": "+d.cannot("listen", err.Error()), advice)
}

// checkDisk checks that data_dir is usable and has enough free space. If the directory does not
// exist yet, checkDisk examines its nearest existing parent.
func (d *doctor) checkDisk() {
	dir := d.cfg.DataDir
	info, err := os.Stat(dir)
	for errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		info, err = os.Stat(dir)
	}
	var free int64
	switch {
	case err != nil:
	case !info.IsDir():
		err = errors.New(dir + " is not a directory")
	case errors.Is(unix.Access(dir, unix.W_OK), unix.EROFS):
		err = errors.New(dir + " is on a read-only file system")
	default:
		free, err = d.FreeBytes(dir)
	}
	const advice = "Enlarge the disk, delete other files, or lower journal.retention."
	text := fmt.Sprintf("%.1f GiB are free for %s", float64(free)/(1<<30), d.cfg.DataDir)
	switch {
	case err != nil:
		d.failFile("disk", err, "Set data_dir to a writable directory on a local disk.")
	case free < cluster.DefaultMinFreeBytes:
		d.add(Fail, "disk", text+", so the node refuses messages", advice)
	case free < lowDisk:
		d.add(Warn, "disk", "only "+text, advice)
	default:
		d.ok("disk", "%s", text)
	}
}

func (d *doctor) checkFileLimit(endpoints []adminapi.Endpoint) {
	needed := d.cfg.SMPP.MaxSessions + spareFiles
	for _, e := range endpoints {
		needed += e.Connections
	}
	process, limit := "the running node", d.running.FileLimit
	if limit == 0 {
		var own syscall.Rlimit
		// If Getrlimit fails, the limit stays 0, which causes the warning below.
		_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &own)
		process, limit = "a node started from this shell", own.Cur
	}
	text := fmt.Sprintf("%s can open %d files, and needs about %d at full load", process, limit, needed)
	if limit < uint64(needed) {
		d.add(Warn, "file limit", text, "Raise the limit (LimitNOFILE under systemd, otherwise ulimit -n), or lower smpp.max_sessions.")
		return
	}
	d.ok("file limit", "%s", text)
}
