package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// `smppbridged dev` has an account with these credentials. The account may send any text.
const (
	account  = "test"
	password = "secret"
)

// daemon is a running `smppbridged dev`.
type daemon struct {
	cmd    *exec.Cmd
	log    string // path of the log file
	smpp   string // the daemon's SMPP address
	ledger string // URL of the simulator's list of sent messages
	api    string // URL of the HTTP API
	key    string // key that signs the webhooks
}

// startDaemon starts the daemon on free ports and reads the addresses from its output.
func startDaemon(ctx context.Context, path, dir string, flags ...string) (*daemon, error) {
	d := &daemon{log: filepath.Join(dir, "daemon.log")}
	log, err := os.Create(d.log)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	d.cmd = exec.CommandContext(ctx, path, "dev", "--smpp", "127.0.0.1:0", "--http", "127.0.0.1:0",
		"--data", filepath.Join(dir, "data"), "--log-level", "debug")
	d.cmd.Args = append(d.cmd.Args, flags...)
	d.cmd.Stderr = log
	out, err := d.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := d.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the daemon: %w", err)
	}
	lines := bufio.NewScanner(out)
	for ready := false; !ready && lines.Scan(); {
		f := strings.Fields(lines.Text())
		switch {
		case len(f) > 1 && f[0] == "SMPP":
			d.smpp = f[1]
		case len(f) > 1 && f[0] == "simulator":
			d.ledger = f[1]
		case len(f) > 1 && f[0] == "API":
			d.api = f[1]
		case len(f) > 1 && f[0] == "key":
			d.key = f[1]
		case len(f) == 1 && f[0] == "ready":
			ready = true
		}
	}
	if d.smpp == "" || d.ledger == "" {
		_ = d.stop()
		return nil, errors.New("the daemon did not say where it listens; see its log (--keep)")
	}
	go func() { _, _ = io.Copy(io.Discard, out) }() // This goroutine ends when the daemon exits.
	return d, nil
}

// stop sends SIGTERM, as systemd does, and expects a clean exit.
func (d *daemon) stop() error {
	if err := d.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return fmt.Errorf("stop the daemon: %w", err)
	}
	if err := d.cmd.Wait(); err != nil {
		return fmt.Errorf("wait for the daemon to exit: %w", err)
	}
	return nil
}

// job returns the instructions for the SMPP client in rec: how to bind to this daemon, and what
// to send.
func (d *daemon) job(rec record) job {
	host, port, _ := net.SplitHostPort(d.smpp)
	n, _ := strconv.Atoi(port)
	return job{
		Host: host, Port: n, SystemID: account, Password: password, Source: source,
		Binds: rec.client.binds, Version: rec.client.version, Messages: rec.messages,
		Operations: rec.operands,
	}
}

// executed returns the texts that the simulated API has sent, keyed by phone number.
func (d *daemon) executed(ctx context.Context) (map[string][]string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, d.ledger, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	defer resp.Body.Close()
	var page struct {
		Entries []struct{ Phone, Params string }
	}
	if err := json.NewDecoder(resp.Body).Decode(&page); err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	sent := map[string][]string{}
	for _, e := range page.Entries {
		var params struct{ Content string }
		if err := json.Unmarshal([]byte(e.Params), &params); err != nil {
			return nil, fmt.Errorf("read the ledger: %w", err)
		}
		sent[e.Phone] = append(sent[e.Phone], params.Content)
	}
	return sent, nil
}

// checkLog checks that the daemon's debug log leaks no message text, phone number or password.
func (d *daemon) checkLog(records []record) error {
	b, err := os.ReadFile(d.log)
	if err != nil {
		return err
	}
	log := string(b)
	if !strings.Contains(log, "level=DEBUG") {
		return errors.New("the log has no debug lines, so the check would prove nothing")
	}
	if strings.Contains(log, password) {
		return errors.New("the password is in the log")
	}
	for _, rec := range records {
		for _, m := range rec.messages {
			if m.status == statusOK && strings.Contains(log, m.To) {
				return fmt.Errorf("the log contains the phone number of message %s of client %s", m.Name, rec.client.name)
			}
			if text, _, _ := strings.Cut(m.Text, ","); m.status == statusOK && strings.Contains(log, text) {
				return fmt.Errorf("the log contains the text of message %s of client %s", m.Name, rec.client.name)
			}
		}
	}
	return nil
}
