package setuptest

import (
	"context"
	"crypto/tls"
	"debug/buildinfo"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// podmanFlags keep the images in the test's folder, and let podman run without systemd.
func (s *site) podmanFlags() []string {
	return []string{"--root", s.root + "/images", "--runroot", "/run/" + s.name, "--storage-driver", "vfs",
		"--cgroup-manager", "cgroupfs", "--events-backend", "file", "--runtime", "runc"}
}

// docker runs a command line of the manual with podman.
func (s *site) docker(stdin, line string) *process {
	s.t.Helper()
	args := strings.Fields(line)
	if args[0] == "run" {
		args = slices.Insert(args, 1, "--pull", "never", "--memory", "256m", "--ulimit", "nofile=4096:4096", "--ulimit", "nproc=4096:4096")
	}
	return s.start(stdin, "podman", append(s.podmanFlags(), args...)...)
}

func TestImage(t *testing.T) {
	s := newSite(t)
	build := exec.Command("make", "-C", "../../../..", "image", "ENGINE=podman "+strings.Join(s.podmanFlags(), " "))
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("make image: %v\n%s", err, out)
	}
	t.Cleanup(func() { s.docker("", "rm --all --force --volumes --time 0").exits(0) })
	page := strings.ReplaceAll(string(must(os.ReadFile("../../../manual/en/node.md"))), "\\\n", "")
	manual := func(pattern string) string {
		line := regexp.MustCompile(`(?m)^docker (` + pattern + `[^<\n]*)`).FindStringSubmatch(page)
		if line == nil {
			t.Fatalf("the manual has no line docker %s", pattern)
		}
		return line[1]
	}

	password := s.docker(keyFile, manual(`run .* init`)+" --plain --endpoint "+s.endpoint).exits(0).says(`password (\w+)`)
	start := func(flags string) {
		s.docker("", strings.Replace(manual(`run -d`), "run ", "run "+flags+" ", 1)).exits(0)
		s.awaitHealth("sms")
	}
	start("")
	s.docker("", "inspect --format {{.HostConfig.Memory}} sms").says(`^268435456\n`) // podman drops a limit that it cannot set
	id := s.send("127.0.0.1:2775", password, "13800130001").exits(0).says(`\b0{9}1\b`)
	s.eventually("the SMS", func() bool { return s.smsCount("13800130001") == 1 })
	cluster := s.docker("", "exec sms smppctl cluster status").says(`cluster \w+, epoch \d+, lineage \w+`)

	// The neighbour is the manual's trial node, on other ports of the host.
	startTrial := func(flags string) {
		trial := strings.NewReplacer("run ", "run --name trial --read-only "+flags+" ", "127.0.0.1:2775:", "127.0.0.1:2776:", "127.0.0.1:9775:", "127.0.0.1:9776:")
		s.docker("", trial.Replace(manual(`run .* dev`))).says(`(?s)SMPP +127\.0\.0\.1:2775.*console +http://127\.0\.0\.1:9775/.*ready`)
		s.start("", *bin+"/smppctl", "status", "--ready", "--http", "127.0.0.1:9776").exits(0)
		s.awaitHealth("trial")
	}
	startTrial("")
	neighbour := clientIn(s.docker("", "inspect --format {{.State.Pid}} trial").says(`\d+\n`))
	console := "https://" + s.docker("", "inspect --format {{.NetworkSettings.IPAddress}} sms").says(`([\d.]+)\n`) + ":9775"
	wantClosed := func(loginPage string) {
		t.Helper()
		for path, want := range map[string]string{
			"/readyz": "200 OK", "/v1/messages/" + id: "401", "/v1/cluster/snapshot": "401", "/messages/" + id: loginPage, "/": loginPage,
		} {
			resp := must(neighbour.Get(console + path))
			got := resp.Status + string(must(io.ReadAll(resp.Body)))
			if resp.Body.Close(); !strings.Contains(got, want) || strings.Contains(got, "*0001") {
				t.Errorf("%s: want %q and no message, got %s", path, want, got)
			}
		}
	}
	wantClosed("smppctl user add")

	login := s.docker("", manual(`exec .* user add`)).exits(0).says(`password (\w+)`)
	wantClosed(`type="password"`)
	s.docker("", "healthcheck run sms").exits(0)
	cert := filepath.Join(s.root, "console.crt")
	s.docker("", "cp sms:/data/console.crt "+cert).exits(0)
	fromHost := func(stdin string, args ...string) *process {
		return s.start(stdin, *bin+"/smppctl", append(args, "--http", "https://127.0.0.1:9775", "--ca-file", cert)...)
	}
	fromHost("admin\n"+login+"\n", "login").exits(0)
	s.checkVersion()
	s.checkLicences()
	volume := s.docker("", "volume inspect -f {{.Mountpoint}} sms").says(`(?m)^/.*`)
	s.checkWriters(volume, "13800130011")

	s.docker("", "stop sms").exits(0)
	s.docker("", "inspect --format {{.State.ExitCode}} sms").says(`^0\n`)
	s.docker("", "rm sms").exits(0)

	// The second container is like a pod: it has an fsGroup, and no tmpfs.
	s.shell("chgrp -hR 2000 " + volume + " && chmod -R g+rwX " + volume).exits(0)
	start("--group-add 2000 --read-only-tmpfs=false")
	fromHost("", "cluster", "status", "--check").exits(0).says(cluster + ".*leader sms,")
	fromHost("", "where", id).exits(0)
	s.send("127.0.0.1:2775", password, "13800130002").exits(0)
	s.eventually("the second SMS", func() bool { return s.smsCount("13800130002") == 1 })
	s.checkWriters(volume, "13800130012")
	s.docker("", "rm --force --time 0 trial").exits(0)
	startTrial("--read-only-tmpfs=false")

	// A configuration in another folder has its own secrets beside it.
	s.shell("cd " + volume + " && mkdir other && find . -maxdepth 1 -type f -exec cp -p {} other ';' && chmod o+r other/access_key").exits(0)
	s.docker("", "exec sms smppctl config check other/smppbridged.yaml").exits(1).says(`readable by group or others`)

	s.shell("install -d -o 65532 " + s.root + "/backup").exits(0)
	backup := strings.NewReplacer("-v /backup:", "-v "+s.root+"/backup:")
	s.docker("", backup.Replace(manual(`run .* smppctl backup`))).exits(0)
	s.shell("ls backup/state-* backup/journal/*.db backup/config.tar").exits(0)

	// The simulator knows one key, so the replacement is that key in another file format.
	replaceKey := manual(`exec .* accesskey replace`)
	s.docker("new-key\nnew-secret\n", replaceKey).exits(1).says(`InvalidAccessKeyId`)
	s.docker("access_key_id: sim-key\naccess_key_secret: sim-secret\n", replaceKey).exits(0).says(`runs with these files`)
	s.shell("grep -q access_key_secret: " + volume + "/access_key").exits(0)
	s.send("127.0.0.1:2775", password, "13800130003").exits(0)
	s.eventually("the SMS after the replacement", func() bool { return s.smsCount("13800130003") == 1 })
	if first, second := s.smsCount("13800130001"), s.smsCount("13800130002"); first != 1 || second != 1 {
		t.Errorf("the messages were sent %d and %d times, want once each", first, second)
	}
}

// shell runs a line in the test's folder. The command docker is podman there.
func (s *site) shell(line string) *process {
	s.t.Helper()
	return s.start("", "sh", "-ec", "cd "+s.root+"; docker() { podman "+strings.Join(s.podmanFlags(), " ")+` "$@"; }; `+line)
}

func (s *site) awaitHealth(name string) {
	s.t.Helper()
	s.eventually("the health of "+name, func() bool { return s.docker("", "healthcheck run "+name).wait() == 0 })
}

// checkWriters runs the commands that write files, with a read-only root.
func (s *site) checkWriters(volume, phone string) {
	s.t.Helper()
	texts := "您的订单1001已发货。\n您的订单1002已发货。\n您的订单1003已发货。\n"
	s.docker(texts, "exec -i sms smppctl template draft --from text -").exits(0)
	// The trial opens its transcript before it sends. Its end would take half a minute.
	s.docker("", "exec sms smppctl doctor --yes --send "+phone).says("Sending")
	s.eventually("the SMS of doctor --send", func() bool { return s.smsCount(phone) > 0 })
	s.shell("cd " + volume + " && rm drafts.yaml doctor-transcript.jsonl").exits(0)
}

// checkVersion compares the image's labels with the version that its programs print.
func (s *site) checkVersion() {
	s.t.Helper()
	labels := s.docker("", "image inspect --format {{.Config.Labels}} smppbridge:latest").exits(0)
	want := regexp.QuoteMeta(labels.says(`org\.opencontainers\.image\.version:([^ \]]+)`)) + `(?:\+dirty)?`
	if _, err := os.Stat("../../../../.git"); err == nil {
		want += " " + labels.says(`org\.opencontainers\.image\.revision:([0-9a-f]{12})`)
	}
	for _, program := range []string{"smppbridged", "smppctl"} {
		s.docker("", "exec sms "+program+" version").exits(0).says(program + " " + want + `\n`)
	}
}

// checkLicences compares the image's licence texts with the modules that its programs name.
func (s *site) checkLicences() {
	usr := filepath.Join(s.root, "usr")
	s.docker("", "cp sms:/usr "+usr).exits(0)
	isFile := func(e os.DirEntry) bool { return !e.IsDir() }
	for _, program := range []string{"smppbridged", "smppctl"} {
		modules := []string{"go"}
		for _, m := range must(buildinfo.ReadFile(filepath.Join(usr, "bin", program))).Deps {
			modules = append(modules, m.Path)
		}
		if !slices.Contains(modules, "golang.org/x/crypto/x509roots/fallback") {
			s.t.Errorf("%s has no root certificates of its own", program)
		}
		for _, module := range modules {
			if entries, _ := os.ReadDir(filepath.Join(usr, "share/smppbridge/licenses", module)); !slices.ContainsFunc(entries, isFile) {
				s.t.Errorf("%s links %s, but the image lacks its licence", program, module)
			}
		}
	}
}

// clientIn returns a client that connects from the network of a process, and trusts any certificate.
func clientIn(pid string) *http.Client {
	netns := "/proc/" + strings.TrimSpace(pid) + "/ns/net"
	dial := func(_ context.Context, network, addr string) (c net.Conn, err error) {
		done := make(chan struct{})
		go func() {
			defer close(done)
			runtime.LockOSThread() // The thread ends with this goroutine.
			ns := must(os.Open(netns))
			defer ns.Close()
			if err = unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err == nil {
				c, err = net.Dial(network, addr)
			}
		}()
		<-done
		return c, err
	}
	return &http.Client{Transport: &http.Transport{DialContext: dial, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
}
