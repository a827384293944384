package main

import (
	"path/filepath"
	"syscall"
	"testing"

	"smppbridge/smpp"
)

// This is the only quick test with a real process, real sockets and real time.
func TestProgramSendsAMessage(t *testing.T) {
	t.Parallel()
	sim, addr := newSimulator(t)
	s, dir := newSystem(t, sim, addr), t.TempDir()
	write(t, filepath.Join(dir, "key"), "sim-key\n"+simSecret+"\n")
	process := s.startProcess(dir, "credentials: {default: {source: file, file: key}}")
	sim.SetReportURL("http://" + s.opts.Callback.Listen + "/callback/" + callbackSecret + "/smsreport")
	c := &client{ESME: dialESME(t, s.opts.SMPP.Listen), t: t}
	c.Timeout = waitTimeout
	c.MustBind(smpp.Transceiver, "test", password)
	want(t, "receipt state", c.receipt(c.mustSubmit(phone, "private")).State, smpp.StateDelivered)
	want(t, "SMS sent", s.smsCount(phone), 1)
	c.Close()
	want(t, "error of the signal", process.Process.Signal(syscall.SIGTERM), nil)
	want(t, "error of the stopped program", process.Wait(), nil)
}
