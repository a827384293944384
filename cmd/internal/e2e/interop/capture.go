package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// A capture is a dumpcap process that records the traffic on smppbridged's SMPP port. This
// program sends a UDP marker to that port before and after the test. Once the first marker is
// in the capture file, dumpcap is running. Once the second marker is there, the file is
// complete.
type capture struct {
	cmd   *exec.Cmd
	said  bytes.Buffer // dumpcap's stderr, safe to read once dumpcap has exited
	tools tools
	addr  string // the daemon's SMPP address
	file  string
}

func startCapture(ctx context.Context, t tools, addr, file string) (*capture, error) {
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	c := &capture{tools: t, addr: addr, file: file}
	c.cmd = exec.CommandContext(ctx, t.dumpcap, "-q", "-i", "lo", "-f", "tcp port "+port+" or udp port "+port, "-w", file)
	c.cmd.Stderr = &c.said
	if err := c.cmd.Start(); err != nil {
		return nil, err
	}
	if err := c.mark(ctx, "smppbridge interop: the capture runs"); err != nil {
		c.kill()
		return nil, fmt.Errorf("%w: capture on lo (needs root or the group wireshark): %w: %s",
			errUnsupportedHost, err, strings.TrimSpace(c.said.String()))
	}
	return c, nil
}

// mark sends a marker datagram repeatedly until it appears in the capture file.
func (c *capture) mark(ctx context.Context, text string) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	conn, err := net.Dial("udp", c.addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	return poll(ctx, func() bool {
		_, _ = conn.Write([]byte(text)) // Errors are expected, because the UDP port is closed.
		b, err := os.ReadFile(c.file)
		return err == nil && bytes.Contains(b, []byte(text))
	})
}

// kill stops dumpcap if it is still running.
func (c *capture) kill() {
	if c.cmd.ProcessState == nil {
		_ = c.cmd.Process.Kill()
		_ = c.cmd.Wait()
	}
}

// received matches dumpcap's counts of received and dropped packets.
var received = regexp.MustCompile(`Packets received/dropped on interface 'Loopback: lo': (\d+)/(\d+)`)

// finish ends the capture and decodes its packets with tshark.
func (c *capture) finish(ctx context.Context) (*wire, error) {
	if err := c.mark(ctx, "smppbridge interop: the capture ends"); err != nil {
		return nil, fmt.Errorf("end of the capture: %w", err)
	}
	if err := c.cmd.Process.Signal(syscall.SIGINT); err != nil {
		return nil, err
	}
	if err := c.cmd.Wait(); err != nil {
		return nil, fmt.Errorf("dumpcap: %w", err)
	}
	n := received.FindSubmatch(c.said.Bytes())
	switch {
	case n == nil:
		return nil, errors.New("dumpcap printed no packet counts")
	case string(n[2]) != "0":
		return nil, fmt.Errorf("dumpcap dropped %s packets", n[2])
	}
	_, port, _ := net.SplitHostPort(c.addr)
	return dissect(ctx, c.tools.tshark, c.file, port)
}
