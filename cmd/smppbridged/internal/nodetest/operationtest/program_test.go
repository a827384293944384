package operationtest

import (
	"path/filepath"
	"syscall"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// This is the only quick test with a real process, real sockets and real time.
func TestProgramSendsAMessage(t *testing.T) {
	t.Parallel()
	sim, addr := NewSimulator(t)
	s, dir := NewSystem(t, sim, addr), t.TempDir()
	Write(t, filepath.Join(dir, "key"), "sim-key\n"+SimSecret+"\n")
	process := s.StartProcess(dir, "credentials: {default: {source: file, file: key}}")
	sim.SetReportURL("http://" + s.Opts.Callback.Listen + "/callback/" + CallbackSecret + "/smsreport")
	c := &Client{ESME: DialESME(t, s.Opts.SMPP.Listen), T: t}
	c.Timeout = WaitTimeout
	c.MustBind(smpp.Transceiver, "test", Password)
	Want(t, "receipt state", c.Receipt(c.MustSubmit(Phone, "private")).State, smpp.StateDelivered)
	Want(t, "SMS sent", s.SMSCount(Phone), 1)
	c.Close()
	Want(t, "error of the signal", process.Process.Signal(syscall.SIGTERM), nil)
	Want(t, "error of the stopped program", process.Wait(), nil)
}
