package releasedtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/e2e/daemontest"
)

const (
	// patience limits each wait. Only a fault uses it up.
	patience = 2 * time.Minute
	password = "secret"

	// The first versions with the HTTP API and the journal, and with dialects and CMPP.
	firstCompared = 4
	firstWithCMPP = 5
)

// A node is a data directory with its configuration and its simulated provider. Different builds
// can run on it, one after another.
type node struct {
	t      *testing.T
	dir    string
	policy string
	sim    *simulator

	smpp, cmpp, api, http string // addresses

	build   build
	process *os.Process   // nil before the first start
	ended   chan struct{} // closed when the process has ended
	exit    int           // the process's exit code, once it has ended
	log     daemontest.Log
}

// newNode writes a configuration that a release with this cluster version can read. In the
// policy, it replaces HASH and SIMULATOR. With noOutIDs, the provider names no call in its rows
// and reports.
func newNode(t *testing.T, version int, policy string, noOutIDs bool) *node {
	t.Helper()
	n := &node{t: t, dir: t.TempDir()}
	var callback, cluster string
	for _, addr := range []*string{&n.smpp, &n.cmpp, &n.api, &n.http, &callback, &cluster} {
		*addr = daemontest.FreeAddr(t)
	}
	n.sim = newSimulator(t, policy, "http://"+callback+"/callback/"+daemontest.CallbackSecret, noOutIDs)
	config := fmt.Sprintf(`node_id: n1
data_dir: %s
smpp: {listen: %q, response_timeout: 2m, write_timeout: 2m, bind_timeout: 2m, enquire_link: 10m}
http: {listen: %q}
cluster: {listen: %q}
credentials: {default: {source: file, file: key}}
callback:
  listen: %q
  secret: %s
`, n.path("data"), n.smpp, n.http, cluster, callback, daemontest.CallbackSecret)
	if version >= firstCompared {
		// Without the spool, an acknowledged push is in the state.
		config += fmt.Sprintf("  spool: false\napi: {listen: %q}\n", n.api)
	}
	if version >= firstWithCMPP {
		config += fmt.Sprintf("cmpp: {listen: %q}\n", n.cmpp)
	}
	fill := strings.NewReplacer("HASH", daemontest.HashOf(t, password), "SIMULATOR", n.sim.addr)
	n.policy = fill.Replace(policy)
	daemontest.WriteFile(t, n.path("smppbridged.yaml"), config)
	daemontest.WriteFile(t, n.path("policy.yaml"), n.policy)
	daemontest.WriteFile(t, n.path("key"), simKey+"\n"+daemontest.SimSecret+"\n")
	t.Cleanup(func() { n.stop(os.Kill) })
	return n
}

func (n *node) path(name string) string { return filepath.Join(n.dir, name) }

// start runs a build, and waits until the node is ready at the build's cluster version.
func (n *node) start(b build) {
	n.t.Helper()
	process := b.command("smppbridged", "run", "--config", n.path("smppbridged.yaml"))
	process.Stderr = &n.log
	must(n.t, process.Start())
	n.build, n.process, n.ended = b, process.Process, make(chan struct{})
	go func() {
		defer close(n.ended)
		_ = process.Wait() // The log tells why a node has ended.
		n.exit = process.ProcessState.ExitCode()
	}()
	n.await("the node is ready", func() bool {
		var cluster struct{ Version int }
		_, status, _ := n.request("GET", "/v1/cluster", "")
		code, _, _ := n.request("GET", "/readyz", "")
		return code == http.StatusOK && json.Unmarshal([]byte(status), &cluster) == nil && cluster.Version == b.version
	})
}

func (n *node) stop(signal os.Signal) {
	if n.process != nil {
		defer time.AfterFunc(patience, func() { _ = n.process.Kill() }).Stop()
		_ = n.process.Signal(signal) // The process may have ended.
		<-n.ended
	}
}

var httpClient = &http.Client{Timeout: patience, Transport: &http.Transport{MaxIdleConnsPerHost: 16}}

func (n *node) request(method, path, body string) (status int, answer string, err error) {
	req, err := http.NewRequest(method, "http://"+n.http+path, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	resp, err := httpClient.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text), err
}

// admin makes a request to the admin API that must succeed.
func (n *node) admin(method, path, body string) string {
	n.t.Helper()
	status, answer, err := n.request(method, path, body)
	if err != nil || status != http.StatusOK {
		n.t.Fatalf("%s %s: status %d, error %v, %s\n%s", method, path, status, err, answer, n.log.Tail())
	}
	return answer
}

// smppctl runs the tool of the running build. Its input is the password.
func (n *node) smppctl(args ...string) string {
	n.t.Helper()
	cmd := n.build.command("smppctl", append(args, "--http", n.http)...)
	cmd.Stdin = strings.NewReader(password + "\n")
	return output(n.t, cmd)
}

// backlog returns the numbers of unfinished messages, and of receipts and replies that wait for a client.
func (n *node) backlog() (messages, deliveries int) {
	n.t.Helper()
	var status struct {
		Messages map[string]int
		Store    struct{ Outbox, Incoming int }
	}
	must(n.t, json.Unmarshal([]byte(n.admin("GET", "/v1/status", "")), &status))
	for state, count := range status.Messages {
		if state != "final" {
			messages += count
		}
	}
	return messages, status.Store.Outbox + status.Store.Incoming
}

// settle waits until the provider and the clients have got everything.
func (n *node) settle() {
	n.t.Helper()
	n.await("all messages are final, and their receipts and replies are delivered", func() bool {
		for _, reply := range n.sim.Incoming() {
			if reply.State != aliyunsim.StatePushed {
				return false
			}
		}
		messages, deliveries := n.backlog()
		return messages+deliveries == 0
	})
}

func (n *node) await(what string, done func() bool) {
	n.t.Helper()
	doneOrEnded := func() bool {
		select {
		case <-n.ended:
			n.t.Fatalf("the node of %s has ended:\n%s", n.build.dir, n.log.Tail())
		default:
		}
		return done()
	}
	if !await(doneOrEnded) {
		_, status, _ := n.request("GET", "/v1/status", "")
		n.t.Fatalf("%s waited in vain until %s\n%s\n%s", n.build.dir, what, status, n.log.Tail())
	}
}

func await(done func() bool) bool {
	for end := time.Now().Add(patience); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}
