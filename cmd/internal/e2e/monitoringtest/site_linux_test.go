package monitoringtest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/alexedwards/argon2id"
	"golang.org/x/sys/unix"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

const (
	configs  = "../../../../configs/"
	template = "SMS_100000003"
	secret   = "0123456789abcdef"
	patience = 150 * time.Second
)

// These constants are offsets from site.firstPort. For example, node i listens for SMPP on
// firstPort+smppPort+i.
const (
	adminPort = 10 * iota
	smppPort
	clusterPort
	callbackPort
	apiPort
	prometheusPort
	alertmanagerPort
	sendPort // the HTTP API of the nodes
	haproxyPort
	haproxyStatsPort
	nginxPort // exposes a node's /readyz
)

const nodeConfig = `node_id: n%d
data_dir: %s/data
http: {listen: "%s"}
smpp: {listen: "%s", proxy: {from: [%s]}}
cluster: {listen: "%s", bootstrap: %t}
callback: {listen: "%s", secret: "` + secret + `"}
api: {listen: "%s"}
policy: {file: "%s"}
credentials: {default: {source: file, file: "%s"}}
`

const routes = `routes: [{name: main, kind: dysmsapi, endpoint: "ENDPOINT", plain: true, qps: 1000}]
`

const policy = routes + `signatures: [阿里云测试]
sync: {every: 1m}
templates: [{code: ` + template + `, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 1000}}}]
accounts: [{system_id: test, password_hash: HASH, sign_name: 阿里云测试}]
`

// A site is a test deployment: three nodes, a load generator, the simulated SMS API, Prometheus
// and Alertmanager.
type site struct {
	t         *testing.T
	dir       string
	host      string // the address of the ports; empty means 127.0.0.1
	firstPort int
	policy    string // with the placeholders ENDPOINT and HASH
	proxy     string // the value of smpp.proxy.from
	sim       *aliyunsim.Server
	nodes     [3]*os.Process

	mu       sync.Mutex
	messages []string // alerts posted to the simulated WeCom chat (guarded by mu)
}

// startSite starts a site and waits until Prometheus sees three nodes and some delivered
// messages.
func startSite(t *testing.T, firstPort int) *site {
	needPrograms(t)
	s := &site{t: t, dir: t.TempDir(), firstPort: firstPort, policy: policy}
	s.startCluster(aliyunsim.DevConfig())
	s.start(*bin+"/smppload", "--addr", s.addr(smppPort+1), "--password", secret, "--binds=1", "--rate=5", "--duration=0", "--reconnect")
	s.startMonitoring()
	return s
}

// startCluster starts the API and three nodes. Node 0 is the first leader, and node 1 gets the reports.
func (s *site) startCluster(cloud aliyunsim.Config) {
	// Mount a tmpfs, because a slow disk would trigger unwanted alerts.
	s.mount(s.dir)
	s.startAPI(cloud)
	for i := range 3 {
		s.mount(s.disk(i))
		s.startNode(i)
		s.await(fmt.Sprint("readiness of node ", i), func() bool {
			if i > 0 && exec.Command(*bin+"/smppctl", "cluster", "join", fmt.Sprint("n", i), s.addr(clusterPort+i), "--http", s.addr(adminPort)).Run() != nil {
				return false
			}
			return strings.Contains(get(s.url(adminPort+i, "/readyz")), `"ready"`)
		})
	}
	s.sim.SetReportURL(s.url(callbackPort+1, "/callback/"+secret+"/smsreport"))
}

func (s *site) startAPI(cfg aliyunsim.Config) {
	var err error
	s.sim, err = aliyunsim.New(cfg)
	s.must(err)
	l, err := net.Listen("tcp", s.addr(apiPort))
	s.must(err)
	var running sync.WaitGroup
	running.Go(func() { _ = s.sim.Run(s.t.Context(), l) })
	s.t.Cleanup(running.Wait)
}

func (s *site) startNode(i int) { s.runNode(i, s.configOf(i)) }

// configOf returns the configuration of a node, and writes the files that it names.
func (s *site) configOf(i int) string {
	policyFile := ""
	if i == 0 {
		policyFile = s.writePolicy()
	}
	return fmt.Sprintf(nodeConfig, i, s.disk(i), s.addr(adminPort+i), s.addr(smppPort+i), s.proxy, s.addr(clusterPort+i), i == 0,
		s.addr(callbackPort+i), s.addr(sendPort+i), policyFile, s.writeKey(i))
}

func (s *site) writePolicy() (path string) {
	hash, err := argon2id.CreateHash(secret, &argon2id.Params{Memory: 8 << 10, Iterations: 1, Parallelism: 1, SaltLength: 16, KeyLength: 32})
	s.must(err)
	return s.write("policy.yaml", strings.NewReplacer("ENDPOINT", s.addr(apiPort), "HASH", `"`+hash+`"`).Replace(s.policy))
}

func (s *site) writeKey(node int) (path string) {
	return s.write(fmt.Sprint("key", node), "sim-key\nsim-secret\n")
}

func (s *site) runNode(i int, config string) {
	s.nodes[i] = s.start(*bin+"/smppbridged", "run", "--config", s.write(fmt.Sprint("node", i, ".yaml"), config))
}

// start runs a program until the test ends. If the test fails, start logs the last 1,000 bytes
// of the program's output.
func (s *site) start(program string, args ...string) *os.Process {
	var out strings.Builder
	cmd := exec.CommandContext(s.t.Context(), program, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.dir, &out, &out
	s.must(cmd.Start())
	s.t.Cleanup(func() {
		if err := cmd.Wait(); s.t.Failed() {
			s.t.Logf("%s: %v\n%s", cmd, err, out.String()[max(0, out.Len()-1000):])
		}
	})
	return cmd.Process
}

func (s *site) mount(dir string) {
	s.must(os.MkdirAll(dir, 0o700))
	s.must(unix.Mount("tmpfs", dir, "tmpfs", 0, "size=8g,mode=700"))
	s.t.Cleanup(func() { s.must(unix.Unmount(dir, unix.MNT_DETACH)) })
}

// leaveFree resizes a node's tmpfs, so that the given number of bytes is free. The resize fails
// if the node's files grow beyond the new size first. leaveFree then tries again.
func (s *site) leaveFree(node int, bytes uint64) {
	s.await("the new size of the disk", func() bool {
		var fs unix.Statfs_t
		s.must(unix.Statfs(s.disk(node), &fs))
		used := (fs.Blocks - fs.Bfree) * uint64(fs.Bsize)
		return unix.Mount("", s.disk(node), "", unix.MS_REMOUNT, fmt.Sprint("size=", used+bytes)) == nil
	})
}

func (s *site) disk(node int) string { return filepath.Join(s.dir, fmt.Sprint("disk", node)) }

func (s *site) addr(offset int) string {
	return fmt.Sprint(cmp.Or(s.host, "127.0.0.1"), ":", s.firstPort+offset)
}

func (s *site) url(offset int, path string) string { return "http://" + s.addr(offset) + path }

func (s *site) write(name, text string) (path string) {
	path = filepath.Join(s.dir, name)
	s.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

// manual returns the first group of each match of the pattern in an English page.
func (s *site) manual(page, pattern string) (found []string) {
	s.t.Helper()
	text, err := os.ReadFile("../../../manual/en/" + page)
	s.must(err)
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
		found = append(found, match[1])
	}
	if len(found) == 0 {
		s.t.Fatalf("%s has no match for %q", page, pattern)
	}
	return found
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) await(what string, ok func() bool) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	for !ok() {
		select {
		case <-ctx.Done():
			s.t.Fatalf("timed out waiting for: %s\nnotifications: %q\nalerts: %s", what, s.notifications("firing"), s.query("ALERTS"))
		case <-time.After(500 * time.Millisecond):
		}
	}
	s.t.Log(time.Now().Format(time.TimeOnly), what)
}

// get returns the body of the response, or the text of the error.
func get(url string) string {
	resp, err := (&http.Client{Timeout: patience}).Get(url)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err.Error()
	}
	return string(body)
}
