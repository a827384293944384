package operationtest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

const (
	restartLogLine = "the next start would fail"
	restartPost    = "重启后将无法启动"
)

// checkingFilesIn makes a node recheck a configuration in dir, which has its robot.
func checkingFilesIn(t *testing.T, dir string) func(*node.Options) {
	return func(o *node.Options) {
		file := filepath.Join(dir, "node.yaml")
		Write(t, dir+"/key", "sim-key\n"+SimSecret)
		Write(t, file, fmt.Sprintf("node_id: n1\ncallback: {listen: ''}\ncredentials: {default: {source: file, file: key}}\nnotify: {url_file: %q}", o.Notify.URLFile))
		o.RestartCheck = nodefiles.NewRestartCheck(file, &o.Node)
		o.NotifyEvery = 0
	}
}

func TestUnusableRobotFileIsPostedAsABlockedRestart(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var group ChatGroup
		s := StartSystem(t, group.Connect(t), checkingFilesIn(t, t.TempDir()))
		Want(t, "error of Chmod", os.Chmod(s.Opts.Notify.URLFile, 0o644), nil)
		time.Sleep(5 * time.Minute)
		Want(t, "gauge", s.Gauge("smppbridge_restart_blocked"), 1.0)
		Want(t, "posts during the wait", len(group.With(restartPost)), 0)
		time.Sleep(2 * time.Minute)
		Want(t, "posts", len(group.With(restartPost)), 1)
		Want(t, "log lines", strings.Count(s.Logs.String(), restartLogLine), 1)

		refusal := RootOf(s).Expect(http.StatusBadGateway, "POST /v1/notifications")
		WantTexts(t, refusal.Field("error"), "readable by group or others")
		RootOf(s).Expect(http.StatusOK, "GET /readyz")
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "hello"))

		Want(t, "error of Chmod", os.Chmod(s.Opts.Notify.URLFile, 0o600), nil)
		time.Sleep(5 * time.Minute)
		Want(t, "gauge after the repair", s.Gauge("smppbridge_restart_blocked"), 0.0)
		Want(t, "all-clears", len(group.With("【告警解除】")), 1)
		Want(t, "log lines about the repair", strings.Count(s.Logs.String(), "allow a restart again"), 1)
	})
}

func TestAlarmGoesToTheNewestUsableRobot(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var former, current ChatGroup
		s := StartSystem(t, former.Connect(t), checkingFilesIn(t, t.TempDir()))
		time.Sleep(30 * time.Second) // The post about a new cluster reads the file too.
		var replacement node.Options
		current.Connect(t)(&replacement)
		Want(t, "error of Rename", os.Rename(replacement.Notify.URLFile, s.Opts.Notify.URLFile), nil)
		time.Sleep(time.Minute)
		Want(t, "error of Remove", os.Remove(s.Opts.Notify.URLFile), nil)
		time.Sleep(7 * time.Minute)
		Want(t, "posts to the current group", len(current.With(restartPost)), 1)
	})
}

func TestEachFaultOfTheNextStartIsLoggedOnce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		s := StartSystem(t, checkingFilesIn(t, dir))
		for i, file := range []string{"key", "node.yaml"} {
			Write(t, filepath.Join(dir, file), "[")
			time.Sleep(140 * time.Second)
			Want(t, "log lines after a fault of "+file, strings.Count(s.Logs.String(), restartLogLine), i+1)
		}
	})
}
