package nodetest

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp"
)

// This is the only quick test with a real process, real sockets and real time.
func TestProgramSendsAMessage(t *testing.T) {
	t.Parallel()
	sim, addr := newSimulator(t)
	s, dir := NewSystem(t, sim, addr), t.TempDir()
	write(t, filepath.Join(dir, "key"), "sim-key\n"+simSecret+"\n")
	process := s.startProcess(dir, "credentials: {default: {source: file, file: key}}")
	sim.SetReportURL("http://" + s.Opts.Callback.Listen + "/callback/" + callbackSecret + "/smsreport")
	c := &client{ESME: dialESME(t, s.Opts.SMPP.Listen), t: t}
	c.Timeout = WaitTimeout
	c.MustBind(smpp.Transceiver, "test", password)
	Want(t, "receipt state", c.Receipt(c.MustSubmit(Phone, "private")).State, smpp.StateDelivered)
	Want(t, "SMS sent", s.SMSCount(Phone), 1)
	c.Close()
	Want(t, "error of the signal", process.Process.Signal(syscall.SIGTERM), nil)
	Want(t, "error of the stopped program", process.Wait(), nil)
}

// startProcess runs smppbridged as a child process and waits until it is ready. The
// configuration and policy files are written to dir. The argument "credentials" is extra YAML
// for the configuration file.
func (s *System) startProcess(dir, credentials string) *exec.Cmd {
	s.T.Helper()
	config, o := filepath.Join(dir, "node.yaml"), &s.Opts
	o.SMPP.Listen, o.HTTP.Listen, o.Callback.Listen = FreeAddr(s.T), FreeAddr(s.T), FreeAddr(s.T)
	write(s.T, filepath.Join(dir, "policy.yaml"), string(o.Policy))
	write(s.T, config, fmt.Sprintf(`
node_id: n1
data_dir: %s/data
smpp: {listen: %q}
http: {listen: %q}
callback: {listen: %q, secret: %s}
cluster: {listen: %q}
log: {level: error, format: text}
`, dir, o.SMPP.Listen, o.HTTP.Listen, o.Callback.Listen, callbackSecret, FreeAddr(s.T))+credentials)
	process := StartDaemon(s.T, config)
	s.T.Cleanup(func() { _, _ = process.Process.Kill(), process.Wait() })
	s.Eventually("the process is ready", func() bool {
		status, _ := s.Ask(http.MethodGet, "/readyz", "")
		return status == http.StatusOK
	})
	return process
}

// startWithProcess is like start, but n1 runs as a separate process. The result makes n1 the leader,
// and kills it.
func (f *Three) startWithProcess() (killLeader func()) {
	t, dir, first, s := f.t, f.t.TempDir(), f.Nodes[0], f.Nodes[1]
	config := filepath.Join(dir, "node.yaml")
	write(t, filepath.Join(dir, "policy.yaml"), string(first.Opts.Policy))
	write(t, filepath.Join(dir, "key"), "sim-key\n"+simSecret+"\n")
	write(t, config, fmt.Sprintf(hookNodeConfig, dir, FreeAddr(t), first.Opts.HTTP.Listen, first.Opts.Cluster.Listen, FreeAddr(t)))
	process := StartDaemon(t, config)
	admin := adminapi.Client{Addr: first.Opts.HTTP.Listen}
	s.Eventually("n1 is ready", func() bool {
		_, err := adminapi.GetReady.Call(t.Context(), admin, adminapi.Empty{}, nil)
		return err == nil
	})
	for _, n := range f.Nodes[1:] {
		started := n.StartLater()
		first.Join(n)
		f.AwaitStart(n, started)
	}
	return func() {
		s.moveLeadershipTo("n1")
		Want(t, "kill error", process.Process.Kill(), nil)
		_ = process.Wait()
	}
}
