package daemontest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

// patience limits the time for a start and for a stop.
const patience = 2 * time.Minute

// A Dev is a running "smppbridged dev".
type Dev struct {
	Cmd *exec.Cmd
	Log Log

	printed      []string // the output before "ready"; valid once ready is closed
	started      bool     // valid once ready is closed
	err          error    // the result of the process; valid once ended is closed
	ready, ended chan struct{}
}

// RunDev runs a node until the test ends, and waits until it is ready. The test fails if the node
// does not stop cleanly, or if it logs private data.
func RunDev(t testing.TB, flags ...string) *Dev {
	t.Helper()
	program := Program(t, "smppbridged")
	AvoidMidnight(t)
	d, err := StartDev(context.Background(), program, flags...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := d.Stop(); err != nil {
			t.Error(err)
		}
		if d.Log.Check(t); t.Failed() {
			t.Log(d.Log.Tail())
		}
	})
	if err := d.Ready(); err != nil {
		t.Fatal(err)
	}
	return d
}

// StartDev starts a node on free ports, unless the flags name others. It is killed when ctx ends.
func StartDev(ctx context.Context, program string, flags ...string) (*Dev, error) {
	d := &Dev{ready: make(chan struct{}), ended: make(chan struct{})}
	d.Cmd = exec.CommandContext(ctx, program, append([]string{"dev", "--smpp", "127.0.0.1:0", "--http", "127.0.0.1:0"}, flags...)...)
	d.Cmd.Stderr = &d.Log
	out, err := d.Cmd.StdoutPipe()
	if err == nil {
		err = d.Cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start the daemon: %w", err)
	}
	go func() { // It ends with the process.
		for lines := bufio.NewScanner(out); !d.started && lines.Scan(); {
			d.printed, d.started = append(d.printed, lines.Text()), lines.Text() == "ready"
		}
		close(d.ready)
		_, _ = io.Copy(io.Discard, out)
		d.err = d.Cmd.Wait()
		close(d.ended)
	}()
	return d, nil
}

// Ready waits until the node has printed "ready".
func (d *Dev) Ready() error {
	defer time.AfterFunc(patience, func() { _ = d.Cmd.Process.Kill() }).Stop()
	if <-d.ready; d.started {
		return nil
	}
	<-d.ended
	return fmt.Errorf("the daemon did not become ready: %v\n%s", d.err, d.Log.Tail())
}

// Line returns the rest of the line that the node printed with a label, such as "SMPP". It waits
// until the node is ready.
func (d *Dev) Line(label string) string {
	_ = d.Ready() // A node that did not start has no lines.
	for _, line := range d.printed {
		if rest, ok := strings.CutPrefix(line, label+" "); ok {
			return strings.TrimSpace(rest)
		}
	}
	return ""
}

// Addr returns host:port of the listener "SMPP", "SMPP/TLS", "HTTP", "API" or "simulator".
func (d *Dev) Addr(label string) string {
	word, _, _ := strings.Cut(d.Line(label), " ")
	addr, _, _ := strings.Cut(strings.TrimPrefix(word, "http://"), "/")
	return addr
}

// Stop sends SIGTERM, as systemd does. It returns an error unless the node exits cleanly.
func (d *Dev) Stop() error {
	defer time.AfterFunc(patience, func() { _ = d.Cmd.Process.Kill() }).Stop()
	_ = d.Cmd.Process.Signal(syscall.SIGTERM) // The process may have ended.
	if <-d.ended; d.err != nil {
		return fmt.Errorf("stop the daemon: %w", d.err)
	}
	return nil
}
