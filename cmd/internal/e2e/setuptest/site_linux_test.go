package setuptest

import (
	"flag"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
)

var bin = flag.String("bin", "", "folder with the built programs; run.sh must start the tests")

const (
	patience = 3 * time.Minute
	keyFile  = "AccessKey ID,AccessKey Secret\nsim-key,sim-secret\n"
	codeText = "您的验证码是471153，5分钟内有效，请勿泄露。"
)

var sites atomic.Int32

// A site is one network. The test process has the address .254 in it, and runs the simulator there.
type site struct {
	t            *testing.T
	name, prefix string
	root         string // holds all files of all machines
	sim          *aliyunsim.Server
	endpoint     string
}

func newSite(t *testing.T) *site {
	if *bin == "" {
		t.Skip("run make setup-test")
	}
	t.Parallel()
	number := sites.Add(1)
	s := &site{t: t, name: fmt.Sprint("site", number), prefix: fmt.Sprintf("10.77.%d.", number), root: t.TempDir()}
	s.ip("link add %s type bridge", s.name)
	s.ip("address add %s254/24 dev %s", s.prefix, s.name)
	s.ip("link set %s up", s.name)
	s.sim = must(aliyunsim.New(aliyunsim.DevConfig()))
	l := must(net.Listen("tcp", s.prefix+"254:0"))
	s.endpoint = l.Addr().String()
	go func() { _ = s.sim.Run(t.Context(), l) }() // ends with the test
	return s
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (s *site) ip(format string, args ...any) {
	s.t.Helper()
	s.start("", "ip", strings.Fields(fmt.Sprintf(format, args...))...).exits(0)
}

func (s *site) eventually(what string, ok func() bool) {
	s.t.Helper()
	for deadline := time.Now().Add(patience); !ok(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func (s *site) smsCount(phone string) (n int) {
	for _, e := range s.sim.Ledger() {
		if e.Phone == phone {
			n++
		}
	}
	return n
}

// send submits a code from the test's own address, without waiting for a receipt.
func (s *site) send(addr, password, phone string) *process {
	return s.start("", "env", "SMPP_PASSWORD="+password, *bin+"/smppctl", "send", "--addr", addr, "--account", "app", "--phone", phone, "--text", codeText, "--wait", "0s")
}

// A process is a running program with all its output.
type process struct {
	*site
	cmd  *exec.Cmd
	out  daemontest.Log
	done chan struct{}
}

func (s *site) start(stdin, program string, args ...string) *process {
	s.t.Helper()
	p := &process{site: s, cmd: exec.Command(program, args...), done: make(chan struct{})}
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.Stderr = strings.NewReader(stdin), &p.out, &p.out
	p.cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + s.root, "TMPDIR=" + s.root}
	p.cmd.WaitDelay = time.Second
	if err := p.cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	go func() { defer close(p.done); _ = p.cmd.Wait() }() // exits reads the result
	s.t.Cleanup(func() {
		select {
		case <-p.done:
		default:
			if p.kill(); s.t.Failed() {
				s.t.Logf("%s:\n%s", p.cmd, p.out.Tail())
			}
		}
	})
	return p
}

func (p *process) kill() {
	_ = p.cmd.Process.Kill() // It may have ended.
	<-p.done
}

func (p *process) wait() int {
	p.t.Helper()
	select {
	case <-p.done:
	case <-time.After(patience):
		p.t.Fatalf("%s does not end", p.cmd)
	}
	return p.cmd.ProcessState.ExitCode()
}

func (p *process) exits(code int) *process {
	p.t.Helper()
	if got := p.wait(); got != code {
		p.t.Fatalf("%s: exit code = %d, want %d; output:\n%s", p.cmd, got, code, p.out.String())
	}
	return p
}

// says waits until the output matches a pattern, and returns the last group of the match.
func (p *process) says(pattern string) string {
	p.t.Helper()
	var match []string
	p.eventually(pattern, func() bool {
		p.t.Helper()
		ended := false
		select {
		case <-p.done:
			ended = true
		default:
		}
		if match = regexp.MustCompile(pattern).FindStringSubmatch(p.out.String()); match == nil && ended {
			p.t.Fatalf("%s has ended without %q:\n%s", p.cmd, pattern, p.out.String())
		}
		return match != nil
	})
	return match[len(match)-1]
}

// A machine is a network namespace with a folder.
type machine struct {
	*site
	host, netns, dir string
	daemon           *process
}

func (s *site) machine(number int) *machine {
	name := fmt.Sprint(s.name, "m", number)
	m := &machine{site: s, host: fmt.Sprint(s.prefix, number), netns: "/run/netns/" + name, dir: filepath.Join(s.root, name)}
	s.ip("netns add %s", name)
	s.ip("link add %s master %s up type veth peer name eth0 netns %[1]s", name, s.name)
	m.run("", "sh", "-ec", "ip link set lo up; ip address add "+m.host+"/24 dev eth0; ip link set eth0 up").exits(0)
	return m
}

// run starts a command on the machine. Each machine has its own home, where a node links its socket.
func (m *machine) run(stdin string, command ...string) *process {
	return m.start(stdin, "nsenter", append([]string{"--net=" + m.netns, "env", "HOME=" + m.dir + "-home"}, command...)...)
}

func (m *machine) config() string { return filepath.Join(m.dir, "smppbridged.yaml") }

// ctl runs smppctl as root on the machine would.
func (m *machine) ctl(stdin string, args ...string) *process {
	return m.run(stdin, append([]string{"env", "SMPPCTL_HTTP=" + m.dir + "/data/admin.sock", *bin + "/smppctl"}, args...)...)
}

func (m *machine) startNode() {
	m.daemon = m.run("", *bin+"/smppbridged", "run", "--config", m.config())
}

// startAlone sets up a first node. It returns the password of its account.
func (m *machine) startAlone() string {
	setup := m.ctl(keyFile, "init", "--dir", m.dir, "--key-file", "/dev/stdin", "--endpoint", m.endpoint, "--plain", "--listen", m.host+":2775", "--yes")
	setup.exits(0)
	m.startNode()
	m.daemon.says("node started")
	return setup.says(`password (\w+)`)
}

func (m *machine) add(args ...string) *process {
	return m.ctl("y\n", append([]string{"cluster", "add", "--config", m.config()}, args...)...)
}

// token returns the machine's token from the output of "cluster add".
func (m *machine) token(add *process) string {
	m.t.Helper()
	return add.says(`  ` + regexp.QuoteMeta(m.host) + `  (7775-\w{52})\n`)
}

func (m *machine) join(token string) *process {
	return m.ctl(token+"\n", "init", "--join", "--dir", m.dir)
}

// files returns the content of each file in the machine's folder, without the node's data.
func (m *machine) files() map[string]string {
	files := map[string]string{}
	_ = filepath.WalkDir(m.dir, func(path string, e fs.DirEntry, err error) error { // The folder may be missing.
		if err != nil || e.Name() == "data" {
			return fs.SkipDir
		}
		content, _ := os.ReadFile(path) // A folder has none.
		files[path] = must(e.Info()).Mode().String() + string(content)
		return nil
	})
	return files
}
